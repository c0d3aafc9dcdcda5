SET search_path = bank;

-- A crash empties an unlogged table, and the standbys do not have its rows.
CREATE UNLOGGED TABLE sessions (token text PRIMARY KEY, account integer REFERENCES accounts);

BEGIN;
CREATE TEMPORARY TABLE rich AS SELECT id FROM accounts WHERE balance > 60;
INSERT INTO sessions SELECT 'token-' || id, id FROM rich;
SELECT transfer(1, 2, 30);
COMMIT;

-- The check on the balance rejects this statement.
SELECT transfer(2, 1, 1000);
