//! The limits that more than one crate must agree on, each with the reasoning behind its value.

use std::time::Duration;

/// The maximum number of records in a block, which is one signed batch. At about 300 bytes a
/// record, a full block is 1.2 MB, well under [`MESSAGE_BYTES`].
pub const BLOCK_RECORDS: usize = 4096;
/// The maximum number of blocks in one Raft entry. Verifying their signatures takes a millisecond.
pub const ENTRY_BLOCKS: usize = 16;
/// The maximum number of blocks in a session. Block numbers are below this.
pub const SESSION_BLOCKS: u16 = 4096;
/// The maximum lifetime of an edge's session, unless the policy sets another.
pub const SESSION_LIFETIME: Duration = Duration::from_mins(10);
/// The longest session lifetime that any policy may allow.
pub const SESSION_LIFETIME_CEILING: Duration = Duration::from_hours(1);
/// How long after a session expires its blocks are still accepted, since they may have been in
/// flight.
pub const SESSION_GRACE: Duration = Duration::from_secs(30);
/// How far a leader's timestamp on a command may be ahead of another replica's clock.
pub const STAMP_LEAD: Duration = Duration::from_secs(10);
/// How much the times in a session's header may differ from the leader's timestamp.
pub const HEADER_CLOCK_SKEW: Duration = Duration::from_mins(1);
/// The maximum number of sessions that one edge may open in a shard within [`SESSION_LIFETIME`].
pub const SESSIONS_PER_LIFETIME: u32 = 240;
/// The maximum number of records in one chunk of a partial.
pub const PARTIAL_CHUNK_RECORDS: usize = 1024;
/// The maximum number of records that one request may select. Policies set lower caps.
pub const SELECTION_RECORDS: u32 = 100_000;
/// How long after its entry a request may be released. Until then, it protects the records in its
/// scope from deletion. The value is a leap year, because no instrument in a shipped policy is
/// valid for longer.
pub const REQUEST_LIFETIME: Duration = Duration::from_hours(366 * 24);
/// How long after a request expires its records are kept, if its recipient has not opened them.
/// Members release nothing in this time, but partials released on the last day can still be fetched
/// for [`SPOOL_LIFETIME`].
pub const DELIVERY_TIME: Duration = Duration::from_hours(7 * 24);
/// The minimum time for which a vault keeps a request or a hold after it ends: a year, plus a month
/// to review that year.
pub const CASES_KEPT: Duration = Duration::from_hours(400 * 24);
/// How long a disclosed request is kept while its users have not been notified. A secrecy order may
/// last for years.
pub const NOTICE_AWAITED: Duration = Duration::from_hours(3660 * 24);
/// The maximum number of lines in a request's scope. Each line names a subject, kinds of records
/// and a time window.
pub const SCOPE_LINES: usize = 256;
/// The maximum number of periods in one key certificate: a month of days, plus a few spare.
pub const CERTIFICATE_PERIODS: usize = 40;
/// The maximum number of key certificates in one shard that have a key period whose data is not all
/// deleted yet.
pub const LIVE_CERTIFICATES: usize = 64;
/// The maximum number of key certificates for lasting periods in one shard whose data is not all
/// deleted yet, in addition to [`LIVE_CERTIFICATES`]. This is enough for over a century, at four a
/// year and one for each change of approvers.
pub const LASTING_CERTIFICATES: usize = 1024;
/// The maximum length in bytes of a text field, such as a reference, legal basis or reason.
pub const TEXT_BYTES: usize = 1024;
/// The maximum length of an order in bytes. It fits 256 subjects of 128 bytes and a dozen texts of
/// 1 KiB, with room to spare so that an error can name the field that is too long.
pub const ORDER_BYTES: usize = 128 * 1024;
/// The maximum length of an account id in bytes.
pub const ACCOUNT_BYTES: usize = 128;
/// The maximum length of a session header in bytes. It fits 70 commitments of 36 bytes, 14
/// encrypted parts of at most 20 keys each (a 1,120-byte X-Wing ciphertext plus 40 bytes per key),
/// and the remaining fields.
pub const HEADER_BYTES: usize = 48 * 1024;
/// The maximum age of a checkpoint on which an approver bases a release.
pub const CHECKPOINT_AGE: Duration = Duration::from_mins(10);
/// The maximum age of the cosigned checkpoint that proves that a key certificate is in the audit
/// log.
pub const CERTIFICATE_CHECKPOINT_AGE: Duration = Duration::from_hours(24);
/// The maximum length of a message between processes. It fits a full block with its framing.
pub const MESSAGE_BYTES: usize = 4 << 20;
/// The maximum length in bytes of one chunk of a partial. It fits 1,024 records with 35 values of
/// 33 bytes each, plus framing.
pub const PARTIAL_BYTES: usize = 2 << 20;
/// How long a vault keeps released partials for their recipient to fetch.
pub const SPOOL_LIFETIME: Duration = Duration::from_hours(24);
/// The number of command outcomes that each shard keeps for idempotency. The oldest is dropped
/// first.
pub const REMEMBERED_COMMANDS: u64 = 65_536;
