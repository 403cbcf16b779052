"""Writes, locks, a savepoint and reflection."""
import sqlalchemy as sa
from sqlalchemy import orm
from sqlalchemy.dialects.postgresql import JSONB, insert

Base = orm.declarative_base()


class Author(Base):
    __tablename__ = "author"
    id = sa.Column(sa.Integer, primary_key=True)
    name = sa.Column(sa.String(40), unique=True, nullable=False)
    books = orm.relationship("Book", order_by="Book.id")


class Book(Base):
    __tablename__ = "book"
    id = sa.Column(sa.Integer, primary_key=True)
    author_id = sa.Column(sa.ForeignKey("author.id"), index=True)
    facts = sa.Column(JSONB)


engine = sa.create_engine("postgresql+psycopg2://", future=True)
Base.metadata.create_all(engine)
with orm.Session(engine) as session:
    session.add(Author(name="Ada", books=[Book(facts={"pages": n}) for n in (10, 20)]))
    session.commit()
    ada = session.query(Author).filter_by(name="Ada").with_for_update().one()
    ada.books[0].facts = {"pages": 11}
    try:
        with session.begin_nested():
            session.add(Author(name="Ada"))
    except sa.exc.IntegrityError as error:
        print("duplicate", error.orig.pgcode)
    session.execute(insert(Author).values(name="Ada").on_conflict_do_nothing())
    session.commit()
    print([book.facts for book in ada.books], session.query(Author).count())
inspector = sa.inspect(engine)
for table in sorted(inspector.get_table_names()):
    print(table, inspector.get_columns(table), inspector.get_foreign_keys(table), inspector.get_indexes(table))
