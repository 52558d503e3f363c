//! The tables of a shard's store, and the layout of their keys.
//!
//! ```text
//! kind  of   name              key                                          value
//!  1    -    STATE             (empty)                                      ShardState
//!  2    -    ENROLMENTS        kind u8 | name                               Enrolment
//! 186   -    REVOKED           as ENROLMENTS                                Enrolment
//!  3    -    DRAFTS            draft 32                                     DraftRow
//!  4    -    DRAFT_OF          certid 32                                    draft 32
//!  5    -    CERTIFICATES      number u32                                   CertificateRow
//!  6    -    CERTIFICATE_OF    certid 32                                    number u32
//!  7    -    MEMBERS           certificate u32 | role u8 | slot u8          MemberRow
//! 185   -    RESERVES          role u8 | slot u8                            KeyReserve
//!  8    -    PERIODS           period u32                                   PeriodRow
//!  9    -    PERIOD_OF         kid 32                                       period u32
//! 10    -    STATISTICS        period u32                                   PeriodStatistics
//! 11    -    SESSION_OF        sid 32                                       period u32 | session u32
//!                              and where that had just ended                | the period before u32
//! 12    -    OLD_NONCES        edge | nonce 16, older shards only           (empty)
//! 13    -    RATES             edge                                         recent stamps
//! 14    -    UNANSWERED        role u8 | slot u8 | session u32              period u32
//! 15    -    PARTITIONING      (empty)                                      PartitioningRow
//!                              "growths" or "budget"                        a list of Growth, or u32
//! 16    -    PARTITION_ROOTS   partition u16                                RootRow
//! 17    -    CONTINUATION      (empty)                                      ContinuationRow
//! 18    -    STORED            (empty)                                      the blocks stored, as one hash
//!                              "tree"                                       the state of their Merkle tree
//! 19    -    ADOPTED           (empty)                                      CommandVersion
//! 20    p    SESSIONS          session u32                                  SessionRow
//! 21    p    HEADERS           session u32                                  canonical header
//! 22    p    ANSWERS           session u32 | role u8 | slot u8 | verdict u8 canonical answer
//! 23    p    MANIFESTS         session u32 | block u16                      ManifestRow
//! 24    p    RECORDS           position 8                                   row
//! 25    p    SUBJECTS          subject 16 | minute u32 | category u8 | position 8   its rank, if any
//! 26    p    RECORD_IDS        record id 16                                 position 8
//!                              and where the edge sent it                   | tag of the content 4
//! 27    p    BLOCK_LEAVES      session u32 | block u16                      leaf index u64
//! 170   -    BLOCK_NODES       level u8 | index u64, in the home group      hash 32
//! 28    p    INDEX_NODES       level u8 | index u64, of phone numbers       hash 32
//! 29    p    INDEX_NODES       level u8 | index u64, of IP addresses        hash 32
//! 30    -    REQUESTS          rd 32                                        RequestRow
//! 31    -    REQUEST_NUMBERS   number u32                                   rd 32
//! 32    -    OPEN_REQUESTS     number u32                                   rd 32
//! 33    -    AWAITING          role u8 | slot u8 | number u32               rd 32
//! 34    -    ORDERS            H(forum, authority, reference) 32 | number u32   rd 32
//! 225   -    ORDER_ENDINGS     order 32 | number u32                        EndingRow
//! 35    -    DOCUMENTS         rd 32 | role u8 | slot u8                     the member's sealed copy
//! 36    -    SELECTIONS        rd 32 | index u32                            period u32 | position 8 | x 32
//! 37    -    PARTS             rd 32                                        PartRow
//! 38    -    CASES             rd 32                                        CaseRow
//! 39    -    TRIAGE            role u8 | slot u8 | number u32               rd 32 | turn u32
//! 40    -    LEAVES            index u64                                    canonical leaf
//! 41    -    LOG_NODES         level u8 | index u64                         hash 32
//! 42    -    TIMERS            instant u64 | number u32                     rd 32
//! 43    -    ENTERED_FOR       hold or rd 32                                the service that handed it in
//! 44    p    INDEX_ERASED      bucket u64 | owner 32, of phone numbers      ErasedRow
//! 45    p    INDEX_ERASED      bucket u64 | owner 32, of IP addresses       ErasedRow
//! 46    p    NONCES            edge | nonce 16                              (empty)
//! 47    -    PADDED            (empty)                                      PaddedLog
//! 48    -    LOOKUPS           name                                         SpentRow
//! 49    -    NOTICES           rd 32                                        NoticeTerms
//!                              order 32 | rd 32 | name                      end of an extended secrecy
//! 50    -    REMEMBERED        command key 16                               RememberedRow
//! 51    -    REMEMBERED_ORDER  sequence u64                                 command key 16
//! 52    -    ANSWERED          name                                         SpentRow
//! 53    -    FILES             rd 32 | number u8                            a sealed file that came with the order
//!                              rd 32 | 0x80                                 bytes of all its parts, u64
//!                              rd 32 | 0x80 | number u8 | part u8           a part of a large sealed file
//!                              rd 32 | 0x81 | role u8 | slot u8             the sealed reason for an objection
//! 54    -    SECOND_LOOKS      rd 32                                        second looks at decisions, as logged
//! 187   -    UNSEARCHABLE      rd 32, of a search that skipped all records  (empty)
//! 150   -    CASE_LEAVES       rd 32 | leaf index u64                       leaf index u64
//! 55    p    NUMBERS           as SUBJECTS, of phone records                NumberRow
//!                              (empty)                                      how many, u64
//! 56    -    ENDINGS           (empty)                                      SpentRow
//! 57    p    TOKENS            search token 16 | position 8                 (empty)
//! 58    p    TOKEN_SESSIONS    category u8 | opened minute u32 | session u32 records with a token, u32
//!                              0x82 | hour's first minute u32 | session u32 late addresses with a token, u32
//! 59    -    UNCOUNTED         order 32 | case u64                          a search that the report does not count yet
//! 60    -    DIRECTORY         (empty)                                      DirectoryState
//! 61    -    COMMAND_VERSIONS  (empty)                                      CommandVersions
//! 70    -    CHANGES           change 32                                    ChangeRow
//! 71    -    AUTHORITIES       name                                         AuthorityRow
//! 72    -    POLICY_TERMS      (empty)                                      TermsRow
//! 73    -    HOLDS             hold 32                                      HoldRow
//! 74    -    HOLD_ENDS         until u64 | hold 32                          (empty)
//! 75    -    HOLD_OF_ORDER     order 32                                     hold 32
//! 76    -    HELD              subject 16 | by u8 | hold or rd 32           (empty)
//! 77    -    SWEEP             (empty)                                      SweepRow
//! 78    -    SWEPT             period u32                                   SweptRow
//! 210   -    SWEEP_QUEUES      period u32                                   QueueState
//! 211   p    SWEEP_QUEUE       category u8 | minute u32 | position 8        a list of Run
//! 79    -    KEPT              hold or rd 32                                KeptRow
//! 80    -    QUEUE             due u64 | number u32                         an entry of the review queue
//! 81    -    QUEUED            number u32                                   due u64 | lapses u64
//! 82    -    DELETION          (empty)                                      DeletionRow
//! 83    -    UNLOGGED          (empty)                                      records that a sweep deleted, u64
//! 84    -    LIVE_PERIODS      period u32                                   LivePeriod
//! 85    -    HOLDERS           period u32 | hold or rd 32                   Holder
//! 86    -    UNSEEN            period u32 | hold or rd 32                   (empty)
//! 87    -    CLOCK_JUMP        (empty)                                      ClockJump
//! 88    -    FORGETTING        (empty)                                      ForgettingRow
//! 89    -    OUTDATED          due u64 | what u8 | hold or rd 32            (empty)
//! 90    -    REPORT_PERIOD     (empty)                                      the quarter that is counted
//! 91    -    TALLIES           rd 32 or hold 32                             what of a case was counted
//! 92    -    OPEN_CASES        canonical class                              OpenCases
//! 93    -    REPORT_STEPS      canonical step                               how often, of how many users and records
//! 94    -    REPORT_USERS      forum 2 | tag 16                             (empty)
//! 220   -    REPORT_CASES      case u64 | leaf u64                          a canonical CaseStep of this quarter
//! 95    -    ERASURES          period u32                                   ErasureRow
//! 96    -    ROSTERS           certificate u32 | update u32                 LoggedUpdate
//! 97    -    CAPSULES          period u32                                   CapsulesRow
//! 98    -    INDEXES           period u32 | category u8                     IndexRow
//! 99    -    INDEXING          (empty)                                      Building
//! 110   -    TOMBSTONES        hash of subject 32                           the last erased minute | its rank, if any
//!                              (empty)                                      the latest of those minutes
//! 111   -    PURGES            due u64 | subject 16                         PassRow
//! 112   -    ERASED_TODAY      "edge", "intake" or "replaced"               SpentRow
//!                              one of these, then " by cohort"              CohortRow
//!                              "retracted" or "retractions"                 SpentRow
//! 113   -    DAILY_SIZES       day u64                                      SizeRow
//! 114   -    THEFTS            "declared" or "proposed"                     a list of DeclaredTheft or Proposal
//!                              "by" | hash of theft and operator 32         TheftDeclaration
//! 115   -    DELETION_SOURCES  hash of subject 32                           a list of Deletion
//!                             hash of subject 32 | "covered"               a list of Report
//! 191   -    AWAITED_NUMBERS   hash of subject 32                           AwaitedRow
//!                              (empty)                                      the late records deleted, u64
//! 192   p    LATE_MARKS        position 8                                   (empty)
//!                              (empty)                                      LateCount
//! 200   -    RETRACTIONS       retraction 32                                RetractionState
//! 201   -    RETRACTED         (empty)                                      a list of InEffect
//!                              retraction 32 | hash of subject 16           (empty)
//! 202   -    RETRACTION_PASSES retraction 32                                PassRow
//! 203   -    RETRACTION_SIZES  retraction 32                                RetractionSize
//! 204   -    ENDING_COUNTS     hour of arrival u32                          how many endings, u64
//!                              (empty)                                      since when all count, Timestamp
//! 116   -    LOSSES            "open" or "closed"                           its start, or a list of Loss
//!                              "declared"                                   DeclaredLoss
//!                              "waiting" or "overruled"                     a list of LossDeclaration
//! 122   -    UNCONFIRMED_REPORTS  as in NUMBER_REPORTS                      Report
//! 123   -    UNCONFIRMED_QUEUE    arrival u64 | the key in table 122        the subject
//!                              (empty)                                      QueueRow
//! 124   -    ENDING_ACCEPTANCES   complement of the leaf's index u64        EndingAcceptance
//! 130   -    SIGNER_ROSTERS    role u8 | slot u8                            RosterRow
//! 141   -    ROSTER_EXTENSIONS role u8 | slot u8                            Extensions
//! 131   -    ROOT              (empty)                                      Root
//! 132   -    USED_SIGNATURES   expiry u64 | hash of the signature 32        (empty)
//! 133   -    CONSENTS          topic                                        names with log times
//! 145   -    RESIDENCY         "rules" or "events"                          ResidencyRow, or a list of ResidencyEvent
//! 134   -    COPIED_ROSTERS    certificate u32 | update u32                 LoggedUpdate
//! 135   -    MIRRORED_AT       (empty)                                      Timestamp
//! 136   -    HOME_PROOFS       "u" | operator's name                        Proof, or UnfreezeRow in a further partition
//!                              "p" or "c" | change 32                       the Proof that proposed or confirmed a policy
//!                              "f"                                          when a further partition was frozen
//! 137   -    SIGNED_HOLDS      hold 32                                      its signed end, Timestamp
//! 139   -    PSEUDONYM_KEYS    (empty)                                      a list of ScheduledKey
//! 140   -    PART_SEARCHES     rd 32                                        the DisclosureRequest of a search's part
//! 160   -    HOLD_PASSKEYS     hold 32                                      its decisions by passkey
//! 120   -    NUMBER_CHECKS     minute u32 | period u32 | position 8         when it was scheduled, Timestamp
//!                              (empty)                                      (empty), once the table is in use
//! 121   -    NUMBER_REPORTS    hash of subject 16 | minute u32 | cause | rank   an ending, Report
//!
//! position = session u32 | block u16 | index u16
//! ```
//! Integers in keys are big-endian, so that keys sort in numeric order. "p" marks a table that
//! exists once per key period, and is dropped whole when the period is erased. `rd` is a request's
//! id.
//!
//! Storing a record costs three puts (`RECORDS`, `SUBJECTS` and `RECORD_IDS`), plus one if it has a
//! search token and one if it is a phone number. It also costs one get, or two in a period's first
//! hour, plus one for each earlier period that has records of the same minute, and one if any
//! tombstone is as recent as the record. All other work is
//! done once per block or less often.

use bailiwick_types::store::Table;
use bailiwick_types::{Category, Minute, RequestId, Role, Slot, SubjectPseudonym, Timestamp};

pub(crate) const STATE: Table = Table::new(1);
pub(crate) const ENROLMENTS: Table = Table::new(2);
pub(crate) const REVOKED: Table = Table::new(186);
pub(crate) const DRAFTS: Table = Table::new(3);
pub(crate) const DRAFT_OF: Table = Table::new(4);
pub(crate) const CERTIFICATES: Table = Table::new(5);
pub(crate) const CERTIFICATE_OF: Table = Table::new(6);
pub(crate) const MEMBERS: Table = Table::new(7);
pub(crate) const RESERVES: Table = Table::new(185);
pub(crate) const PERIODS: Table = Table::new(8);
pub(crate) const PERIOD_OF: Table = Table::new(9);
pub(crate) const STATISTICS: Table = Table::new(10);
pub(crate) const SESSION_OF: Table = Table::new(11);
pub(crate) const BLOCK_NODES: Table = Table::new(170);
pub(crate) const OLD_NONCES: Table = Table::new(12);
pub(crate) const RATES: Table = Table::new(13);
pub(crate) const UNANSWERED: Table = Table::new(14);
pub(crate) const PARTITIONING: Table = Table::new(15);
pub(crate) const PARTITION_ROOTS: Table = Table::new(16);
pub(crate) const CONTINUATION: Table = Table::new(17);
pub(crate) const STORED: Table = Table::new(18);
pub(crate) const ADOPTED: Table = Table::new(19);
pub(crate) const REQUESTS: Table = Table::new(30);
pub(crate) const REQUEST_NUMBERS: Table = Table::new(31);
pub(crate) const OPEN_REQUESTS: Table = Table::new(32);
pub(crate) const AWAITING: Table = Table::new(33);
pub(crate) const ORDERS: Table = Table::new(34);
pub(crate) const ORDER_ENDINGS: Table = Table::new(225);
pub(crate) const DOCUMENTS: Table = Table::new(35);
pub(crate) const SELECTIONS: Table = Table::new(36);
pub(crate) const PARTS: Table = Table::new(37);
pub(crate) const CASES: Table = Table::new(38);
pub(crate) const TRIAGE: Table = Table::new(39);
pub(crate) const LEAVES: Table = Table::new(40);
pub(crate) const LOG_NODES: Table = Table::new(41);
pub(crate) const TIMERS: Table = Table::new(42);
pub(crate) const ENTERED_FOR: Table = Table::new(43);
pub(crate) const PADDED: Table = Table::new(47);
pub(crate) const LOOKUPS: Table = Table::new(48);
pub(crate) const NOTICES: Table = Table::new(49);
pub(crate) const REMEMBERED: Table = Table::new(50);
pub(crate) const REMEMBERED_ORDER: Table = Table::new(51);
pub(crate) const ANSWERED: Table = Table::new(52);
pub(crate) const FILES: Table = Table::new(53);
pub(crate) const SECOND_LOOKS: Table = Table::new(54);
pub(crate) const UNSEARCHABLE: Table = Table::new(187);
pub(crate) const CASE_LEAVES: Table = Table::new(150);
pub(crate) const ENDINGS: Table = Table::new(56);
pub(crate) const DIRECTORY: Table = Table::new(60);
pub(crate) const COMMAND_VERSIONS: Table = Table::new(61);
pub(crate) const CHANGES: Table = Table::new(70);
pub(crate) const AUTHORITIES: Table = Table::new(71);
pub(crate) const POLICY_TERMS: Table = Table::new(72);
pub(crate) const HOLDS: Table = Table::new(73);
pub(crate) const HOLD_ENDS: Table = Table::new(74);
pub(crate) const HOLD_OF_ORDER: Table = Table::new(75);
pub(crate) const HELD: Table = Table::new(76);
pub(crate) const SWEEP: Table = Table::new(77);
pub(crate) const SWEPT: Table = Table::new(78);
pub(crate) const SWEEP_QUEUES: Table = Table::new(210);
pub(crate) const KEPT: Table = Table::new(79);
pub(crate) const DELETION: Table = Table::new(82);
pub(crate) const UNLOGGED: Table = Table::new(83);
pub(crate) const QUEUE: Table = Table::new(80);
pub(crate) const QUEUED: Table = Table::new(81);
pub(crate) const LIVE_PERIODS: Table = Table::new(84);
pub(crate) const HOLDERS: Table = Table::new(85);
pub(crate) const UNSEEN: Table = Table::new(86);
pub(crate) const CLOCK_JUMP: Table = Table::new(87);
pub(crate) const FORGETTING: Table = Table::new(88);
pub(crate) const OUTDATED: Table = Table::new(89);
pub(crate) const REPORT_PERIOD: Table = Table::new(90);
pub(crate) const UNCOUNTED: Table = Table::new(59);
pub(crate) const TALLIES: Table = Table::new(91);
pub(crate) const OPEN_CASES: Table = Table::new(92);
pub(crate) const REPORT_STEPS: Table = Table::new(93);
pub(crate) const REPORT_USERS: Table = Table::new(94);
pub(crate) const REPORT_CASES: Table = Table::new(220);
pub(crate) const ERASURES: Table = Table::new(95);
pub(crate) const ROSTERS: Table = Table::new(96);
pub(crate) const CAPSULES: Table = Table::new(97);
pub(crate) const INDEXES: Table = Table::new(98);
pub(crate) const INDEXING: Table = Table::new(99);
pub(crate) const TOMBSTONES: Table = Table::new(110);
pub(crate) const PURGES: Table = Table::new(111);
pub(crate) const ERASED_TODAY: Table = Table::new(112);
pub(crate) const DAILY_SIZES: Table = Table::new(113);
pub(crate) const THEFTS: Table = Table::new(114);
pub(crate) const DELETION_SOURCES: Table = Table::new(115);
pub(crate) const AWAITED_NUMBERS: Table = Table::new(191);
pub(crate) const RETRACTIONS: Table = Table::new(200);
pub(crate) const RETRACTED: Table = Table::new(201);
pub(crate) const RETRACTION_PASSES: Table = Table::new(202);
pub(crate) const RETRACTION_SIZES: Table = Table::new(203);
pub(crate) const ENDING_COUNTS: Table = Table::new(204);
pub(crate) const LOSSES: Table = Table::new(116);
pub(crate) const SIGNER_ROSTERS: Table = Table::new(130);
pub(crate) const ROSTER_EXTENSIONS: Table = Table::new(141);
pub(crate) const ROOT: Table = Table::new(131);
pub(crate) const USED_SIGNATURES: Table = Table::new(132);
pub(crate) const CONSENTS: Table = Table::new(133);
pub(crate) const RESIDENCY: Table = Table::new(145);
pub(crate) const COPIED_ROSTERS: Table = Table::new(134);
pub(crate) const MIRRORED_AT: Table = Table::new(135);
pub(crate) const HOME_PROOFS: Table = Table::new(136);
pub(crate) const SIGNED_HOLDS: Table = Table::new(137);
pub(crate) const PSEUDONYM_KEYS: Table = Table::new(139);
pub(crate) const PART_SEARCHES: Table = Table::new(140);
pub(crate) const HOLD_PASSKEYS: Table = Table::new(160);
pub(crate) const NUMBER_CHECKS: Table = Table::new(120);
pub(crate) const NUMBER_REPORTS: Table = Table::new(121);
pub(crate) const UNCONFIRMED_REPORTS: Table = Table::new(122);
pub(crate) const UNCONFIRMED_QUEUE: Table = Table::new(123);
pub(crate) const ENDING_ACCEPTANCES: Table = Table::new(124);

/// The kinds of tables that grow with the number of records or blocks, and are read by scans or
/// near their end. A store may keep such large tables in a way that forgets a deleted row, but not
/// an overwritten value.
pub const LARGE_SCANNED: &[u16] = &[
    answers(0).kind,
    records(0).kind,
    tokens(0).kind,
    sweep_queue(0).kind,
    index_erased(0, Category::Phone).kind,
    index_erased(0, Category::Ip).kind,
    LEAVES.kind,
];
/// The kinds of large tables in which scattered keys, subjects or requests are looked up.
///
/// An order's copies, files and selection are among them, because an erasure rewrites all small
/// tables. The only part of them that is ever replaced is the same file, encrypted afresh.
pub const LARGE_LOOKED_UP: &[u16] = &[
    headers(0).kind,
    manifests(0).kind,
    subjects(0).kind,
    record_ids(0).kind,
    block_leaves(0).kind,
    numbers(0).kind,
    index_nodes(0, Category::Phone).kind,
    index_nodes(0, Category::Ip).kind,
    LOG_NODES.kind,
    BLOCK_NODES.kind,
    DOCUMENTS.kind,
    FILES.kind,
    SELECTIONS.kind,
    TOMBSTONES.kind,
    NUMBER_REPORTS.kind,
    DELETION_SOURCES.kind,
];
/// The kinds of large tables whose rows are read and deleted from the start.
pub const LARGE_QUEUES: &[u16] = &[NUMBER_CHECKS.kind];

pub(crate) const fn sessions(period: u32) -> Table {
    Table::of_period(20, period)
}

pub(crate) const fn headers(period: u32) -> Table {
    Table::of_period(21, period)
}

pub(crate) const fn answers(period: u32) -> Table {
    Table::of_period(22, period)
}

pub(crate) const fn manifests(period: u32) -> Table {
    Table::of_period(23, period)
}

pub(crate) const fn records(period: u32) -> Table {
    Table::of_period(24, period)
}

pub(crate) const fn subjects(period: u32) -> Table {
    Table::of_period(25, period)
}

pub(crate) const fn record_ids(period: u32) -> Table {
    Table::of_period(26, period)
}

pub(crate) const fn block_leaves(period: u32) -> Table {
    Table::of_period(27, period)
}

/// Returns the table with the Merkle tree of a period's index for one kind of record.
pub(crate) const fn index_nodes(period: u32, category: Category) -> Table {
    let kind = match category {
        Category::Phone => 28,
        Category::Ip => 29,
    };
    Table::of_period(kind, period)
}

/// Returns the table with the original index entries of subjects that had records erased, for one
/// period and kind of record.
pub(crate) const fn index_erased(period: u32, category: Category) -> Table {
    let kind = match category {
        Category::Phone => 44,
        Category::Ip => 45,
    };
    Table::of_period(kind, period)
}

/// Returns the table with the nonces of a period's sessions. A nonce is mixed with the period's
/// keys, so it must be remembered only while they exist.
pub(crate) const fn nonces(period: u32) -> Table {
    Table::of_period(46, period)
}

/// Returns the table of a period's phone records, keyed by subject and minute.
pub(crate) const fn numbers(period: u32) -> Table {
    Table::of_period(55, period)
}

/// Returns the table that marks those of a period's records which arrived after their erasure.
pub(crate) const fn late_marks(period: u32) -> Table {
    Table::of_period(192, period)
}

/// Returns the table that finds a period's records by their search tokens.
pub(crate) const fn tokens(period: u32) -> Table {
    Table::of_period(57, period)
}

/// Returns the table that lists a period's sessions that have search tokens, by kind of record.
pub(crate) const fn token_sessions(period: u32) -> Table {
    Table::of_period(58, period)
}

/// Returns the table that lists a period's records by age.
pub(crate) const fn sweep_queue(period: u32) -> Table {
    Table::of_period(211, period)
}

/// A record's position within its shard: its session, block and index in the block.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position {
    pub(crate) session: u32,
    pub(crate) block: u16,
    pub(crate) index: u16,
}

impl Position {
    pub(crate) fn key(self) -> [u8; 8] {
        let mut key = [0; 8];
        key[..4].copy_from_slice(&self.session.to_be_bytes());
        key[4..6].copy_from_slice(&self.block.to_be_bytes());
        key[6..].copy_from_slice(&self.index.to_be_bytes());
        key
    }

    /// Decodes a position from the last 8 bytes of a key.
    pub(crate) fn from_key_tail(key: &[u8]) -> Option<Self> {
        let (_, tail) = key.split_last_chunk::<8>()?;
        let [a, b, c, d, e, f, g, h] = *tail;
        Some(Self {
            session: u32::from_be_bytes([a, b, c, d]),
            block: u16::from_be_bytes([e, f]),
            index: u16::from_be_bytes([g, h]),
        })
    }
}

/// Builds a block's key: `session u32 | block u16`.
pub(crate) fn block_key(session: u32, block: u16) -> [u8; 6] {
    let mut key = [0; 6];
    key[..4].copy_from_slice(&session.to_be_bytes());
    key[4..].copy_from_slice(&block.to_be_bytes());
    key
}

/// Builds a key that has an approver's `role u8 | slot u8` between the bytes `before` and `after`.
pub(crate) fn member_key(before: &[u8], role: Role, slot: Slot, after: &[u8]) -> Vec<u8> {
    [before, &[role.code(), slot.number()], after].concat()
}

/// Builds the key prefix `subject 16 | minute u32`, which bounds a scan of a subject's records in a
/// time window.
pub(crate) fn subject_bound(subject: &SubjectPseudonym, minute: Minute) -> [u8; 20] {
    let mut key = [0; 20];
    key[..16].copy_from_slice(&subject.0);
    key[16..].copy_from_slice(&minute.0.to_be_bytes());
    key
}

/// Builds a record's key in the table of subjects.
pub(crate) fn subject_key(
    subject: &SubjectPseudonym,
    minute: Minute,
    category: Category,
    position: Position,
) -> [u8; 29] {
    let mut key = [0; 29];
    key[..20].copy_from_slice(&subject_bound(subject, minute));
    key[20] = category.code();
    key[21..].copy_from_slice(&position.key());
    key
}

/// Decodes the minute and the kind of record from a key in the table of subjects.
pub(crate) fn subject_key_parts(key: &[u8]) -> Option<(Minute, Category)> {
    let minute = key.get(16..20)?.try_into().ok()?;
    let category = Category::from_code(*key.get(20)?)?;
    Some((Minute(u32::from_be_bytes(minute)), category))
}

/// Builds the key of an approver's copy of an order's document:
/// `request id 32 | role u8 | slot u8`.
pub(crate) fn copy_key(request: &RequestId, role: Role, slot: Slot) -> Vec<u8> {
    member_key(&request.0, role, slot, &[])
}

/// Builds a timer's key, `instant u64 | request's number u32`, which sorts by time.
pub(crate) fn timer_key(at: Timestamp, number: u32) -> Vec<u8> {
    [&at.0.to_be_bytes()[..], &number.to_be_bytes()].concat()
}

/// Builds the key of a row in `HELD`, which lists a hold or request that protects records of a
/// subject.
pub(crate) fn held_key(subject: &SubjectPseudonym, by: u8, id: &[u8; 32]) -> Vec<u8> {
    [&subject.0[..], &[by], id].concat()
}

/// Builds the key of an entry in a request's selection: `request id 32 | index u32`.
pub(crate) fn selection_key(request: &RequestId, index: u32) -> [u8; 36] {
    let mut key = [0; 36];
    key[..32].copy_from_slice(&request.0);
    key[32..].copy_from_slice(&index.to_be_bytes());
    key
}
