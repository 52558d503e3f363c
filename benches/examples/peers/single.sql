-- Pseudonymises, encrypts and stores one record.
\set person random(1, 10000000)
\set jurisdiction :person % :jurisdictions
\set is_address random(1, 6) > 1
\set value random(1, 1000000000000)
INSERT INTO records VALUES (
    now(),
    :jurisdiction,
    :is_address,
    substr(hmac(int8send(:person) || int8send(:value), 'record key', 'sha256'), 1, 16),
    substr(hmac(int8send(:person), 'pseudonym key', 'sha256'), 1, 16),
    substr(hmac(int8send(:value), 'search key', 'sha256'), 1, 16),
    encrypt(
        int8send(:person) || '\x01060000000000000000010101'::bytea || int8send(:value) || timestamptz_send(now()),
        'a thirty-two byte key for AES256',
        'aes'
    )
)
ON CONFLICT DO NOTHING;

-- One event in 10,000 deletes an account.
\if random(1, 10000) <= :batch
\set deleted random(1, 10000000)
DELETE FROM records WHERE subject = substr(hmac(int8send(:deleted), 'pseudonym key', 'sha256'), 1, 16);
\endif
