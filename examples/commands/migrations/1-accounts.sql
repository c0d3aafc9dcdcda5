-- An example for PostgreSQL. The search path holds until the end of this file.
CREATE SCHEMA bank;
SET search_path = bank;
SET datestyle = 'SQL, DMY';

CREATE TABLE accounts (id integer PRIMARY KEY, opened date NOT NULL, balance numeric NOT NULL CHECK (balance >= 0));

COPY accounts (id, opened, balance) FROM stdin;
1	31/01/2024	100
2	29/02/2024	50
\.

CREATE FUNCTION transfer(source integer, target integer, amount numeric) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  UPDATE accounts SET balance = balance - amount WHERE id = source;
  UPDATE accounts SET balance = balance + amount WHERE id = target;
END
$$;
