\d
\d customer
\d purchase
\sf spent
INSERT INTO customer (name) VALUES (' Edsger ') RETURNING id, name;
SELECT *, spent(id) FROM customer ORDER BY id;
SELECT * FROM purchase ORDER BY id;
SELECT * FROM unpaid ORDER BY id;
