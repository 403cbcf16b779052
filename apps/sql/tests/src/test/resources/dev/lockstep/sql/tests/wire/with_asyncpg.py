"""A pool, which resets each connection that it takes back, and types that the driver looks up."""
import asyncio

import asyncpg

INSERT = "INSERT INTO ticket VALUES ($1, $2, $3, $4, $5)"


async def main():
    async with asyncpg.create_pool(min_size=2, max_size=2) as pool:
        await pool.execute("""
            CREATE TYPE state AS ENUM ('new', 'open', 'done');
            CREATE TABLE ticket (id int PRIMARY KEY, state state, past state[], votes int[], tags text[])""")
        await asyncio.gather(
            *(pool.execute(INSERT, n, "done", ["new", "open"], [n, None], ["a,b"]) for n in range(4)))
        async with pool.acquire() as db, db.transaction():
            await db.executemany(INSERT, [(n, "new", [], [[1], [2]], None) for n in (4, 5, 6)])
            async for row in db.cursor("SELECT * FROM ticket WHERE id = ANY($1) ORDER BY id", [1, 2, 5], prefetch=2):
                print(row)
        try:
            await pool.execute("INSERT INTO ticket (id) VALUES ($1)", 1)
        except asyncpg.UniqueViolationError as error:
            print(error.constraint_name)
        print("count", await pool.fetchval("SELECT count(*) FROM ticket"))


asyncio.run(main())
