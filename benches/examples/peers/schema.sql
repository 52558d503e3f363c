CREATE EXTENSION pgcrypto;

-- Batches: a record that is sent twice is stored once, and a subject's records can be found by time.
CREATE TABLE records (
    id bytea PRIMARY KEY,
    subject bytea NOT NULL,
    seen timestamptz NOT NULL,
    sealed bytea NOT NULL
);
CREATE INDEX ON records (subject, seen);

-- Single records: the same without the content id.
CREATE TABLE plain_records (
    subject bytea NOT NULL,
    seen timestamptz NOT NULL,
    sealed bytea NOT NULL
);
CREATE INDEX ON plain_records (subject, seen);
