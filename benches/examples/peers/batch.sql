-- Pseudonymises, encrypts and stores a batch in one statement. pgbench cannot send arrays, so the
-- server makes up the values in binary form. That is less work than receiving and parsing them.
-- OFFSET 0 keeps the planner from computing a value twice.
INSERT INTO records
SELECT
    id,
    substr(hmac(account, 'pseudonym key', 'sha256'), 1, 16),
    now(),
    encrypt_iv(plaintext, 'a thirty-two byte key for AES256', id, 'aes')
FROM (
    SELECT *, substr(hmac(account || plaintext, 'record key', 'sha256'), 1, 16) AS id
    FROM (
        SELECT
            int8send((random() * 10000000::float8)::int8) AS account,
            CASE WHEN number % 20 = 0
                THEN '\x010b333336'::bytea
                ELSE '\x0106000000000000000001010100000000'::bytea
            END || float8send(random()) || timestamptz_send(clock_timestamp()) AS plaintext
        FROM generate_series(1, :batch) AS number
        OFFSET 0
    ) AS made
    OFFSET 0
) AS identified
ON CONFLICT DO NOTHING;
