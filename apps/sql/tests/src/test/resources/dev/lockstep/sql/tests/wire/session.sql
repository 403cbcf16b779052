-- The engine's notices do not pass through the group.
SET client_min_messages = warning;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TABLE author (id serial PRIMARY KEY, name varchar(40) NOT NULL UNIQUE, mood mood DEFAULT 'glad',
  seen timestamptz, tags text[], twice int GENERATED ALWAYS AS (id * 2) STORED);
CREATE TABLE book (id int PRIMARY KEY, author int REFERENCES author, price numeric(6, 2) CHECK (price > 0));
CREATE INDEX ON book (author);
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RETURN NEW; END$$;
CREATE TRIGGER kept BEFORE INSERT ON book FOR EACH ROW EXECUTE FUNCTION keep();
CREATE VIEW cheap AS SELECT id FROM book WHERE price < 10;
CREATE TABLE "Sale's" (day date, book int REFERENCES book) PARTITION BY RANGE (day);
CREATE TABLE sale_2024 PARTITION OF "Sale's" FOR VALUES FROM ('2024-01-01') TO ('2025-01-01');
COMMENT ON TABLE book IS 'what; we sell?';
\dt
\d
\d author
\d book
\d+ book
\d "Sale's"
\d sale_2024
\d+ cheap
\d author_id_seq
\d book_pkey
\di
\dn
\dT
\df

\copy author (name, mood, seen, tags) from stdin with (format csv, header)
name,mood,seen,tags
"Ann, ""A""",sad,2024-07-01 12:00,"{a,""b c""}"
"two
lines",,2024-01-01 12:00+00,
"",glad,,{}
Zoë\,glad,infinity,
\.
\copy author to authors.txt
\copy (SELECT * FROM author ORDER BY id) to stdout with csv header delimiter ';'
\copy author (id, name, mood, seen, tags) to authors.txt
TRUNCATE author CASCADE;
\copy author from authors.txt
SELECT * FROM author ORDER BY id;
COPY (SELECT name, tags FROM author ORDER BY id) TO STDOUT;

BEGIN;
INSERT INTO book VALUES (1, 1, 5);
SAVEPOINT one;
INSERT INTO book VALUES (2, 99, 5);
SELECT 1;
ROLLBACK TO one;
UPDATE book SET price = price + 1 RETURNING *;
COMMIT;
BEGIN;
DELETE FROM book;
SELECT 1 / 0;
COMMIT;
INSERT INTO book VALUES (3, 1, 5) \; INSERT INTO book VALUES (4, 1, -1);
WITH gone AS (SELECT 1 AS id) UPDATE book SET price = 7 WHERE id IN (SELECT id FROM gone);
TABLE book;
COMMIT;
SAVEPOINT outside;
;

BEGIN;
SET LOCAL application_name = 'for now';
SHOW application_name;
COMMIT;
BEGIN;
SET application_name TO never;
ROLLBACK;
SELECT current_setting('application_name'), current_setting('TimeZone') AS zone;
CREATE SCHEMA other;
CREATE TABLE other.book (title text);
SET search_path = other;
TABLE book;
RESET search_path;
SELECT '{"a": 1}'::jsonb ? 'a' AS has, '?;$1' AS text, $x$ ' $x$ /* ; /* ? */ */, E'\';' -- ;
  , 1e100::float8, 0.1::float4, '\x00ff'::bytea, interval '1 day 2 hours', B'101', NULL::int;
