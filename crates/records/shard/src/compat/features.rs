//! The table of named features. It is the only place that says which command version has what.

use crate::command_version::CommandVersion;

/// Defines [`Feature`] from lines of the form `Name = version`.
macro_rules! features {
    ($($(#[$doc:meta])+ $name:ident = $version:literal,)+) => {
        /// A command or a behaviour that a command version introduced.
        ///
        /// A command may be proposed once every vault supports its feature. A behaviour applies in
        /// a shard once that shard has adopted the feature's version.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Feature {
            $($(#[$doc])+ $name,)+
        }

        impl Feature {
            /// All features, oldest first.
            pub const ALL: &[Self] = &[$(Self::$name,)+];

            /// Returns the command version that introduced the feature.
            pub const fn version(self) -> CommandVersion {
                match self {
                    $(Self::$name => CommandVersion($version),)+
                }
            }
        }
    };
}

impl Feature {
    /// Returns whether a command version has the feature.
    pub fn is_in(self, version: CommandVersion) -> bool {
        self.version() <= version
    }
}

impl CommandVersion {
    /// The first version, which every build supports.
    pub const FIRST: Self = Self(1);
    /// The version of release 1.7.0, which must be in force before vaults serve clients.
    pub const OLDEST_SERVED: Self = Self(22);
    /// The newest version that this build supports.
    pub const NEWEST: Self = Self(23);
}

// Releases have the versions 7, 13 and 16 to 22, and a released feature never changes its version.
// Until the next release, give each new feature version 23.
features! {
    /// Enrolments, key certificates, records, decisions, releases, partitions and the directory.
    Basics = 1,

    /// Assessments, statements, the rights panel, holds, changes by two people, the erasure of a
    /// subject, and the continuation of an audit log under a new origin.
    Casework = 2,

    /// Intake services enter requests and holds for the people whom they have authenticated.
    Entries = 3,
    /// An assessment can name a quorum of reviewers.
    ReviewQuorums = 3,
    /// Reviewers can refuse a hold, and approvers' refusals are logged with their reasons.
    Refusals = 3,
    /// The notice to a subject can be settled in more than one state of a request.
    LateNotices = 3,
    /// The home group tells other partitions which records to keep, and allows them to delete.
    PartitionedRetention = 3,
    /// Cases are counted for the quarterly report.
    Reports = 3,
    /// Approvers destroy the keys of a key period, and the shard deletes its records.
    KeyErasure = 3,
    /// The approver in one slot of a key certificate can be replaced.
    RosterChanges = 3,
    /// The directory can place a group anew.
    NewPlacements = 3,

    /// A correction replaces only the requests that share a subject with it.
    Corrections = 4,
    /// Approvers keep capsules of held records, so that they can destroy a period's keys.
    Capsules = 4,

    /// Key periods also end in a jurisdiction with several partitions.
    PartitionedPeriodEnds = 5,
    /// The shard restricts who may make a statement that approvers rely on.
    Vouching = 5,
    /// The audit log counts stored blocks and deleted records.
    LoggedCounts = 5,

    /// A shard adopts command versions, which can change what existing commands do.
    Adoption = 6,
    /// Selections leave out key periods that are due and that too few approvers can still open, and
    /// reviewers cannot agree to a hold on records that can no longer be preserved.
    SpentPeriods = 6,
    /// Key periods that have ended get an index of their records.
    PeriodIndexes = 6,
    /// A record that is sent again shortly after its key period ended is recognised as a duplicate.
    LateRetries = 6,
    /// An audit log that continues under a new origin repeats the count of stored blocks.
    BlockCountInNewLog = 6,

    /// A quarter also closes while the jurisdiction is frozen.
    FrozenQuarters = 7,

    /// The work at the end of a key period depends only on live data, not on the shard's history.
    /// A session's nonce is deleted with its period.
    LivePeriods = 8,
    /// Requests and holds that ended long ago are deleted, so a hold's order must be recent.
    CaseDeletion = 8,
    /// Deletion pauses for a day after a jump of the log time.
    ClockJumps = 8,
    /// A step of a subject's erasure stops reading once its batch is full.
    BoundedErasureSteps = 8,
    /// Blocks carry tags of their records' contents.
    ContentTags = 8,
    /// A Raft group's members have their own ids, and the directory limits their number.
    MemberIds = 8,
    /// A quarter ends with totals that name no case and no user.
    AnonymousTotals = 8,
    /// The audit log is padded at the end of each publication period.
    Padding = 8,
    /// The audit log records which service looks up a subject's activity, and for which case.
    LoggedLookups = 8,
    /// Several authorities may validate an order.
    SeveralValidators = 8,
    /// Approvers state who informs the subject and the enforcing authority, and until when an order
    /// is secret.
    NoticeTerms = 8,
    /// An enforcing authority must be notified before its answer can be stated.
    NotificationBeforeClearance = 8,

    /// Passkeys can sign reviewers' decisions, and reviewers can take a second look at those.
    PasskeyDecisions = 9,
    /// The audit log records each answer that a recipient makes.
    LoggedAnswers = 9,
    /// The audit log has one leaf for the lookup of all of an order's accounts.
    CombinedLookups = 9,
    /// Requests keep the files that came with their order.
    OrderFiles = 9,
    /// The register lists authorities' electronic seals.
    Seals = 9,
    /// Notice can be settled for a request that ended without a disclosure.
    NoticeWithoutDisclosure = 9,

    /// Passkeys can sign statements and the rights panel's decisions.
    PasskeyStatements = 10,
    /// Records have search tokens, and a search selects only sessions whose keys outlast it.
    Searches = 10,
    /// Assessments that no longer count are kept, because they say until when an order is secret.
    SupersededAssessments = 10,
    /// An edge learns the log time even if that is in a different key period from its own clock.
    LogTimeForEdges = 10,

    /// A request keeps waiting if the approvers distrust the person who stated the enforcing
    /// authority's notification or answer, and another person may repeat the statement.
    RepeatedStatements = 11,

    /// Approvers also read the order of a request that ended before they had read it, as long as
    /// its copies exist. Its secrecy cannot be lifted until a quorum of each committee has read it.
    ReadingEndedOrders = 12,

    /// Holds can be placed while the deletion time lags behind after a jump of the log time.
    HoldsAfterClockJump = 13,
    /// At most 4,096 requests may share an authority and a reference.
    ReferenceLimit = 13,

    /// Clerks sign their transcription of an order.
    Transcriptions = 14,
    /// An order's large files are stored in parts.
    FileParts = 14,
    /// A hold can be based on an order that no officer has signed.
    UnsignedHoldOrders = 14,
    /// A session is also listed under the hours of its late addresses, which are dated well before
    /// it opened.
    LateAddresses = 14,
    /// A request or hold also covers the phone number that was in force at the start of its window.
    /// Blocks carry tags of their phone numbers, and edges can end numbers.
    NumberStates = 14,

    /// Commands that destroy or unlock data carry signatures, which every replica verifies against
    /// the approvers' rosters of signers. Deleting a group or changing a policy takes two people.
    SignedCommands = 15,
    /// A key certificate keeps a quorum of each previous committee, and becomes valid only once.
    CommitteeSuccession = 15,
    /// Each person has their own limit of statements about a request, and a statement that ends or
    /// settles the case is exempt from all limits.
    StatementLimitPerPerson = 15,
    /// An unknown version or command is rejected, and does not stop a replica.
    UnknownCommandsRejected = 15,
    /// Other partitions copy the home group's roster updates.
    CopiedRosterUpdates = 15,
    /// Other partitions ignore the home group's outdated messages for only ten minutes.
    ExpiringHomeMessages = 15,
    /// Passkeys may have RSA keys, and browsers may spell the JSON that they sign in unusual ways.
    NewerPasskeys = 15,
    /// The report counts a search together with the request that follows it.
    SearchesCountedOnce = 15,
    /// The report counts a user as disclosed only if the case is an authority's.
    AuthorityUsersOnly = 15,
    /// A search that can examine none of the stored records is refused, and does not end as
    /// `no-data`.
    UnsearchableRefused = 15,
    /// Phone numbers can stay while they are in use, under lasting key periods. With several
    /// partitions, holds and requests also keep the periods of numbers from before their windows.
    NumbersInUse = 15,
    /// Edges can report deleted accounts. An erasure leaves a tombstone that keeps the subject's
    /// records from being stored again, has a daily budget, and needs no retention in the policy.
    Tombstones = 15,

    /// The leaves that decide or end a request are listed under it, for its history.
    RequestHistory = 16,
    /// Passkeys can sign decisions about holds and changes of the register. The root says whether
    /// two keys that decide about a hold belong to one person.
    OfficePasskeys = 16,
    /// Other partitions verify the signatures behind an unfreeze, a new retention and the release
    /// of a hold.
    HomeProofs = 16,
    /// The reason for an objection is stored, sealed to the rights panel.
    SealedObjections = 16,
    /// A phone number whose end is reported late is deleted only after a delay, and no request
    /// selects it meanwhile.
    DelayedNumberDeletion = 16,
    /// A record store keeps its large tables in segment files, which earlier releases cannot read.
    SegmentFiles = 16,

    /// The daily limits on removing records follow the group's size of a week earlier. An account's
    /// deletion counts whatever its date is, and deleting a former number has a limit too.
    /// Later records do not raise the limits on deleting an account's records.
    FirmBudgets = 17,
    /// If a request found no records, a second person can state that its order says what the
    /// original says.
    SecondTranscription = 17,
    /// A request can be overdue at its entry, because its deadline counts from the order's arrival.
    /// The report counts a return only if the authority must correct the order.
    DeadlinesFromArrival = 17,
    /// The report also counts a genuine order as authenticated if it is incomplete or finds no
    /// records, and a refusal as late if it comes before the deadline was agreed.
    ReportsByAssessments = 17,
    /// A reviewer can decide on older records, a day after a key certificate has named them.
    LaterReviewers = 17,
    /// A record's search token may be followed by its encrypted port, second and account id.
    RecordDetails = 17,
    /// Two people can state that an emergency order which no officer signed was validated on paper.
    PaperValidations = 17,
    /// Records, endings and deletions keep their order within a minute. An ending can name its
    /// number, is kept if it arrives early, and can come from another jurisdiction.
    OrderedEvents = 17,
    /// Two operators can declare a backend or an edge stolen, and deletions name their sender.
    DeclaredThefts = 17,
    /// The pseudonym key can be replaced by later keys, which requests and holds must cover. Intake
    /// can add notes to a request, about its aliases under those keys and about an extended
    /// secrecy.
    PseudonymKeys = 17,
    /// A shard remembers the times for which a restore or a recovery may have lost writes.
    Losses = 17,
    /// A register has up to 65,536 authorities, and up to 256 small changes can wait at once.
    LargeRegisters = 17,
    /// A key certificate can have more than 32 roster updates.
    LongRosters = 17,
    /// An audit log that continues under a new origin repeats the roster updates.
    RostersInNewLog = 17,
    /// Each partition selects its own sessions for a search.
    PartitionedSearches = 17,
    /// The keys of an empty lasting period are destroyed with several partitions too.
    PartitionedLastingKeys = 17,
    /// An operator can raise the number of partitions.
    Growth = 17,

    /// The home group keeps a Merkle tree of its blocks, and logs its root within ten minutes.
    BlockTree = 18,
    /// One command stores several blocks.
    BlockLists = 18,
    /// Requests and lists of signers can have extensions, and intake's notes have their own
    /// command.
    Extensions = 18,
    /// A shard keeps each operator's declaration of a theft, with its signature.
    TheftDeclarations = 18,
    /// Endings that are over the daily budget are stored as unconfirmed, and two operators can
    /// accept them. A stated span stops at a doubtful ending.
    UnconfirmedEndings = 18,
    /// The time of an account's deletion is kept even if a later deletion or an erasure covers it.
    DeletionTimes = 18,
    /// Approvers keep keys in reserve, with which a quorum makes certificates while they are
    /// absent.
    KeyReserves = 18,
    /// A record that may be forged ends no number in a selection, a hold or a search. A request can
    /// state carry rules, and the home group logs a marker of each declared theft. A number whose
    /// end was backdated is selected until its deletion is due. A theft takes back the copies that
    /// other edges may have made of the thief's endings.
    DoubtfulRecords = 18,

    /// A group remembers a revoked enrolment until its name is enrolled again.
    RememberedRevocations = 19,
    /// A group keeps its own regions, number of replicas and retirement.
    Residency = 19,
    /// A request can ask for the last address, and intake can look up its minute.
    LastAddress = 19,
    /// A loss cancels the consents to end a freeze or to delete the group.
    LossCancelsConsents = 19,

    /// An order's request that selects no records stays open until it has passed the same checks as
    /// one with records.
    OpenEmptyRequests = 20,
    /// In a search, a confirmation of a phone number ends at the next one whose token the search
    /// has examined, whatever their tags say.
    SearchTrustsTokens = 20,
    /// An ending that names a concealed record also ends its copies, and ends it if it arrives
    /// later, under another of the account's pseudonyms.
    UntaggedEndings = 20,
    /// If a phone record is deleted, the number before it lasts into that record's minute.
    ExactEndsOfDeletions = 20,
    /// An ending can say until when this jurisdiction kept the records of its country.
    EarlierCustodies = 20,

    /// An erasure can patch the index of a segment file, which earlier releases cannot read.
    IndexPatches = 21,
    /// The replicas' running digest hashes a long command in pieces.
    HashedPieces = 21,
    /// A key period has a queue of its records by age, so that a sweep reads only those of due
    /// hours.
    SweepQueues = 21,
    /// A desk can enter a request or a hold for a caseworker who is also enrolled for intake.
    EnrolledClerks = 21,
    /// A reviewer of each committee can retract wrong records.
    Retractions = 21,
    /// An authority's hold goes to the reviewers, and can stand, whether or not it has records.
    EmptyHolds = 21,
    /// A record that arrives after its subject's erasure is stored if the purge would keep it.
    LateRecords = 21,
    /// An ending that names a record puts it in doubt if it is not dated after that record.
    EarlyEndings = 21,

    /// The report counts only the disclosure of an order's further part. A request for the last
    /// address has a category that does not depend on its windows.
    OrdersCountedOnce = 22,
    /// A request gets the doubtful ending of a number that has certainly ended before its period.
    DoubtsOfEndedNumbers = 22,
    /// A retraction is entered with its numbers of records and endings, and a group counts its
    /// endings by the hour of their arrival.
    RetractionSizes = 22,
    /// Reviewers can undo a retraction after its records' deletion has begun. A log that continues
    /// under a new origin pauses that deletion.
    LateUndoing = 22,
    /// Operators can declare that the records of an earlier cluster are lost.
    DeclaredLosses = 22,
    /// A caseworker or an intake service can state an order's withdrawal once its request is no
    /// longer open.
    LateWithdrawals = 22,
    /// A number that arrives under one pseudonym leaves marks at the later events of another that
    /// are retracted.
    MarksOfRetractedEvents = 22,
    /// A log's continuation is signed by the approver that now has a slot, even if the newest
    /// certificate names its predecessor.
    ContinuationsBySuccessors = 22,
    /// An end that is stored only if it concerns a number is also stored for a retracted one.
    EndsOfRetractedNumbers = 22,

    /// An order can be annulled at any time. An ending names a whole order, and stops each of its
    /// requests that is not delivered. People can revoke it.
    OrderEndings = 23,
    /// A person can state that the desk's mailbox has no e-mail that changes an order.
    MailboxChecks = 23,
    /// A record without a content tag repeats a stored one only if their ranks do not differ.
    RankedDuplicates = 23,
    /// Another operator cancels the first step of shortening or withdrawing a declared loss only
    /// with a longer loss, and only once.
    OwnLossSteps = 23,
    /// A signature for the undoing of a retraction is dated, and lapses.
    DatedUndoings = 23,
    /// A hold keeps its records, and their keys, while it waits for its reviewers.
    WaitingHolds = 23,
    /// An authority's request that selects no records goes to the reviewers, and ends once a quorum
    /// of each committee's approvers has cleared its denial.
    ReviewedDenials = 23,
    /// A request stays with the rights panel once a member has voted to refuse it.
    LastingVotes = 23,
    /// A desk can store its case number and its note with a request that has already ended.
    LateCaseNumbers = 23,
}
