-- A database with the features of the usual sample schemas. DumpRoundTripTest dumps and imports it.
create role clerk;
create schema archive;
create type rating as enum ('G', 'PG', 'NC-17');
create domain release_year as integer check (value between 1901 and 2155);
create sequence person_id start with 10 increment by 2;
create table actor (
  id integer primary key default nextval('person_id'),
  name varchar(45) not null,
  mentor integer references actor,
  last_update timestamptz not null default now()
);
create table staff (
  id integer primary key default nextval('person_id'),
  "Full Name" text unique,
  picture bytea,
  store integer not null
);
create table store (
  id smallint generated always as identity primary key,
  manager integer not null references staff match full deferrable initially deferred
);
alter table staff add foreign key (store) references store deferrable initially deferred;
create table film (
  id serial primary key,
  title text not null,
  description text,
  year release_year,
  rate numeric(4, 2) not null default 4.99 check (rate >= 0),
  cents integer generated always as (rate * 100) stored,
  score real,
  rating rating default 'G',
  features text[],
  runtime interval,
  released date,
  shown timestamp,
  extra jsonb,
  raw json,
  code uuid,
  active boolean,
  words tsvector
);
create index film_title on film (lower(title));
create index film_words on film using gist (words);
create table film_actor (
  film integer references film on update cascade on delete restrict,
  actor integer references actor,
  primary key (film, actor)
);
create table archive.payment (film integer, amount money, note text);
create view film_list as
  select f.id, f.title, count(a.actor) as actors from film f left join film_actor a on a.film = f.id group by f.id;
create view recent as select id from film where released > current_date - 30;
create view tagged as select id from film where extra ? 'a';
create function film_count() returns bigint language sql stable as $$ select count(*) from public.film; $$;
create function touch() returns trigger language plpgsql as $body$
begin
  new.last_update = now(); -- an import must not fire this
  return new;
end $body$;
create trigger touch before insert or update on actor for each row execute function touch();
comment on table film is 'One row; one film';
grant select on film to clerk;

insert into actor (name) values ('Now'), ('Größe 😀'), ('O''Brien');
update actor set mentor = 14;
begin;
insert into staff ("Full Name", picture, store) values ('Today only', '\x00ff5c', 1);
insert into store (manager) select id from staff;
commit;
insert into film (title, description, year, score, rating, features, runtime, released, shown, extra, raw, code, active, words) values
  ('TOMORROW HUSTLER', repeat(e'long; ''text''\n', 20000), 2006, 0.1, 'NC-17', '{Trailers,"Deleted Scenes",NULL}', '1 day 02:03:04',
    '0044-03-15 BC', 'infinity', '{"a": [1, "x\n"]}', '{ "b" : 1 }', '01234567-89ab-cdef-0123-456789abcdef', true, 'fat:1 cat:2'),
  ('Yesterday', e'tab\there\r\n\\.\n\\N -- $$', null, 'NaN', null, '{}', null, '2024-02-29', '2024-06-01 12:00:00.123456', null, null, null, false, null),
  ('', '\N', null, null, 'PG', null, null, null, null, null, null, null, null, null);
insert into film (title) select 'Film ' || n from generate_series(1, 2500) n;
insert into film_actor select id, 10 + id % 3 * 2 from film;
insert into archive.payment values (1, 1.5, 'same'), (1, 1.5, 'same'), (null, null, null);
