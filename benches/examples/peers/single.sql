-- Pseudonymises, encrypts and stores one record.
\set account random(1, 10000000)
\set address random(1, 1000000000000)
INSERT INTO plain_records VALUES (
    substr(hmac(int8send(:account), 'pseudonym key', 'sha256'), 1, 16),
    now(),
    encrypt(
        '\x0106000000000000000001010100000000'::bytea || int8send(:address) || timestamptz_send(now()),
        'a thirty-two byte key for AES256',
        'aes'
    )
);
