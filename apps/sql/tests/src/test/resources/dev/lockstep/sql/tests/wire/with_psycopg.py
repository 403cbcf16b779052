"""Parameters and results in both formats, prepared statements, a pipeline and COPY."""
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from ipaddress import ip_address, ip_network

import psycopg
from psycopg.types.json import Jsonb

INSERT = "INSERT INTO visit VALUES (%s, %s, %s, %s, %s, %s, %s)"
rest = (ip_network("192.0.2.0/24"), datetime(2024, 7, 1, 9, tzinfo=timezone.utc), Decimal("1.50"), Jsonb([1]))
with psycopg.connect() as db:
    db.execute("""CREATE TABLE visit (id int PRIMARY KEY, stay interval, address inet, net cidr,
                                      began timestamptz, fee numeric, extra jsonb)""")
    db.commit()
    db.execute(INSERT, (1, timedelta(days=2, microseconds=5), ip_address("192.0.2.1"), *rest))
    db.cursor().executemany(INSERT, [(n, timedelta(hours=-n), ip_address("2001:db8::1"), *rest) for n in (2, 3)])
    with db.cursor().copy("COPY visit (id, stay) FROM STDIN") as copy:
        copy.write_row((4, timedelta(minutes=1)))
    with db.transaction(force_rollback=True):
        db.execute("DELETE FROM visit")
    db.commit()
    for binary in (False, True):
        query = "SELECT * FROM visit WHERE stay < %s ORDER BY id"
        print(*db.execute(query, [timedelta(weeks=1)], binary=binary, prepare=True), sep="\n")
