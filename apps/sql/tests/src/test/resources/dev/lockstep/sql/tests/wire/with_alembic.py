"""Two migrations in one run, then one that fails and is corrected."""
import sys
from pathlib import Path

import sqlalchemy as sa
from alembic import command
from alembic.config import Config

sys.dont_write_bytecode = True
engine = sa.create_engine("postgresql+psycopg2://", future=True)
config = Config(attributes={"engine": engine})
config.set_main_option("script_location", ".")
Path("versions").mkdir()
Path("env.py").write_text("""
from alembic import context
with context.config.attributes["engine"].connect() as connection:
    context.configure(connection=connection)
    with context.begin_transaction():
        context.run_migrations()
""")


def revision(name, previous, body):
    Path(f"versions/{name}.py").write_text(f"""
import sqlalchemy as sa
from alembic import op
revision, down_revision = {name!r}, {previous!r}
def upgrade():{body}""")


def show(label):
    with engine.connect() as db:
        row = db.execute(sa.text("SELECT * FROM person")).one()
        version = db.scalar(sa.text("SELECT version_num FROM alembic_version"))
        print(label, ",".join(row._fields), ",".join(map(str, row)), version, sa.inspect(db).has_table("badge"))


revision("person", None, """
    person = op.create_table("person", sa.Column("id", sa.Integer, primary_key=True), sa.Column("name", sa.Text))
    op.bulk_insert(person, [{"name": "Ada"}])
""")
revision("slug", "person", """
    op.add_column("person", sa.Column("slug", sa.Text))
    op.execute("UPDATE person SET slug = lower(name)")
    op.alter_column("person", "slug", nullable=False)
""")
command.upgrade(config, "head")
show("migrated:")
ADD_SCORE = """
    op.create_table("badge", sa.Column("person_id", sa.Integer, sa.ForeignKey("person.id")))
    op.add_column("person", sa.Column("score", sa.Integer))
    op.execute("UPDATE person SET name = upper(name), score = %s")
    op.alter_column("person", "score", nullable=False)
"""
revision("score", "slug", ADD_SCORE % "NULL")
try:
    command.upgrade(config, "head")
except sa.exc.IntegrityError as error:
    print("error", error.orig.pgcode)
show("failed:")
revision("score", "slug", ADD_SCORE % "0")
command.upgrade(config, "head")
show("corrected:")
