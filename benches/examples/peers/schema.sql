CREATE EXTENSION pgcrypto;

-- A record that is sent twice is stored once. Records can be found by their subject, and by the
-- token of their number or address. An ending is a row like a number's.
CREATE TABLE records (
    seen timestamptz NOT NULL,
    jurisdiction int2 NOT NULL,
    is_address bool NOT NULL,
    id bytea PRIMARY KEY,
    subject bytea NOT NULL,
    token bytea NOT NULL,
    sealed bytea NOT NULL
);
CREATE INDEX ON records (subject, seen);
CREATE INDEX ON records (token);
