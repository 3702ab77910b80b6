CREATE TABLE books (title text PRIMARY KEY);
INSERT INTO books VALUES ('The Life of the Bee');
