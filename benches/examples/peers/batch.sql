-- Pseudonymises, encrypts and stores a batch in one statement. pgbench cannot send arrays, so the
-- server makes up the values in binary form. That is less work than receiving and parsing them.
-- OFFSET 0 keeps the planner from computing a value twice.
INSERT INTO records
SELECT
    CASE WHEN is_address THEN now() - make_interval(secs => :age) ELSE now() END,
    person % :jurisdictions,
    is_address,
    id,
    substr(hmac(int8send(person), 'pseudonym key', 'sha256'), 1, 16),
    substr(hmac(value, 'search key', 'sha256'), 1, 16),
    encrypt_iv(int8send(person) || value || stamp, 'a thirty-two byte key for AES256', id, 'aes')
FROM (
    SELECT *, substr(hmac(int8send(person) || value || stamp, 'record key', 'sha256'), 1, 16) AS id
    FROM (
        SELECT
            (random() * 10000000::float8)::int8 AS person,
            random() * 6 >= 1 AS is_address,
            '\x01060000000000000000010101'::bytea || float8send(random()) AS value,
            timestamptz_send(clock_timestamp()) AS stamp
        FROM generate_series(1, :batch)
        OFFSET 0
    ) AS made
    OFFSET 0
) AS identified
ON CONFLICT DO NOTHING;

-- One event in 10,000 deletes an account.
\if random(1, 10000) <= :batch
\set deleted random(1, 10000000)
DELETE FROM records WHERE subject = substr(hmac(int8send(:deleted), 'pseudonym key', 'sha256'), 1, 16);
\endif
