# A schema as Rails loads it, a migration, records, and the schema's dump.
require "active_record"

ActiveRecord::Base.establish_connection(adapter: "postgresql", database: ENV["PGDATABASE"])
ActiveRecord::Migration.verbose = false
ActiveRecord::Schema.define do
  enable_extension "plpgsql"
  create_table :authors, force: :cascade do |t|
    t.string :name, null: false, index: { unique: true }
    t.timestamps
  end
end

Dir.mkdir("migrate")
File.write("migrate/1_create_books.rb", <<~RUBY)
  class CreateBooks < ActiveRecord::Migration[6.1]
    def change
      create_table :books do |t|
        t.references :author, foreign_key: true
        t.interval :loan
        t.string :tags, array: true, default: []
        t.jsonb :facts
      end
    end
  end
RUBY
ActiveRecord::MigrationContext.new("migrate", ActiveRecord::SchemaMigration).migrate

class Author < ActiveRecord::Base
  has_many :books, dependent: :destroy
end

class Book < ActiveRecord::Base
  attribute :loan, :interval
end

ada = Author.create!(name: "Ada")
book = ada.books.create!(loan: ActiveSupport::Duration.parse("P14DT2H"), tags: %w[old rare])
book.with_lock do
  book.update!(facts: { pages: 10 })
  puts Author.create_or_find_by!(name: "Ada") == ada
end
p book.reload.loan.iso8601, book.tags, book.facts, Author.joins(:books).group(:name).count
ada.destroy!
p Book.count
ActiveRecord::SchemaDumper.dump
