//! Answers look-ups, which reveal on which days a subject has records and of which kind, without
//! opening any. A look-up of confirmations also reveals the minutes of phone records, and that of
//! the last address reveals its minute. Other times are revealed only by a request, which is itself
//! logged.
//!
//! A look-up needs no committee's approval. The home group therefore logs the caller before it is
//! answered, and each service has a daily budget ([`bailiwick_shard::LOOKUPS_A_DAY`]).

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::confirmations::{ConfirmationPage, LookUpConfirmations};
use bailiwick_api::request::{
    FoundAccounts, ListLabels, LogLookup, LogLookups, LookUp, LookUpAccounts,
};
use bailiwick_client::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::Encoder;
use bailiwick_envelope::event::SNAPSHOT_CASE;
use bailiwick_envelope::evidence::LabelList;
use bailiwick_shard::CommandBody;
use bailiwick_transport::Procedure;
use bailiwick_types::{CommandKey, Identity, Minute, Name, ShardId};

use crate::Vault;
use crate::confirmation::readings::{LastAddresses, LinesWithRecords};
use crate::proposals::command_key;

/// The time window in seconds within which a repeated look-up is logged only once. A retry should
/// not add a leaf, but asking all day long amounts to watching a subject and must show in the log.
const REPEAT_SECONDS: u64 = 10 * 60;

/// Derives the idempotency key for logging a query about whether subjects have records. The same
/// query has the same key within one time window, and so is logged once.
fn key(by: &Name, operation: Procedure, question: impl FnOnce(&mut Encoder)) -> CommandKey {
    command_key(|e| {
        e.text(by.as_str())
            .u16(operation.code())
            .u64(clock::now().seconds() / REPEAT_SECONDS);
        question(e);
    })
}

/// Refuses a case that would make a look-up appear as the download of a snapshot.
fn check_case(case: &str) -> Result<(), Refusal> {
    if case.starts_with(SNAPSHOT_CASE) {
        let reason = format!("case: it must not start with {SNAPSHOT_CASE:?}");
        return Err(Refusal::Malformed(reason));
    }
    Ok(())
}

impl Vault {
    /// Tells a caller on which days a subject has records, for a query that names no case.
    pub(crate) async fn list_labels(
        &self,
        peer: &Identity,
        list: ListLabels,
    ) -> Result<LabelList, Refusal> {
        let case = String::new();
        self.look_up(peer, LookUp { list, case }).await
    }

    pub(crate) async fn look_up(
        &self,
        peer: &Identity,
        message: LookUp,
    ) -> Result<LabelList, Refusal> {
        let LookUp { list, case } = message;
        self.check_enrolled(peer, list.shard).await?;
        let key = key(&peer.id, Procedure::LogLookup, |e| {
            e.bytes(&list.subject.0)
                .u32(list.from.0)
                .u32(list.to.0)
                .text(&case);
        });

        check_case(&case)?;
        let lookup = LogLookup {
            shard: ShardId::home(list.shard.jurisdiction),
            by: peer.id.clone(),
            key,
            case,
        };
        match self.check_leads(lookup.shard) {
            Ok(_) => self.enter_lookup(lookup, None).await?,
            Err(_) => {
                self.call_group(lookup.shard, calls::LOG_LOOKUP, &lookup)
                    .await?
            }
        };

        self.confirmed_query(list.shard, list).await
    }

    /// Tells a caller which of an order's accounts have records, and logs the query. The caller
    /// sends every partition the same message, so that the query gets one leaf wherever the records
    /// are.
    pub(crate) async fn look_up_accounts(
        &self,
        peer: &Identity,
        message: LookUpAccounts,
    ) -> Result<FoundAccounts, Refusal> {
        let LookUpAccounts { shard, lines, case } = message;
        self.check_enrolled(peer, shard).await?;
        let key = key(&peer.id, Procedure::LogLookups, |e| {
            e.items(&lines).text(&case);
        });
        self.log_accounts(peer, shard, key, case, lines.len())
            .await?;
        let lines = self.confirmed_query(shard, LinesWithRecords(lines)).await?;
        Ok(FoundAccounts { lines })
    }

    /// Tells a caller in which minute each of an order's accounts last used an IP address, and logs
    /// the query. All partitions share one leaf.
    pub(crate) async fn look_up_last_addresses(
        &self,
        peer: &Identity,
        message: LookUpAccounts,
    ) -> Result<Vec<Option<Minute>>, Refusal> {
        let LookUpAccounts { shard, lines, case } = message;
        self.check_enrolled(peer, shard).await?;
        let key = key(&peer.id, Procedure::LogLookups, |e| {
            e.text("last addresses").items(&lines).text(&case);
        });
        self.log_accounts(peer, shard, key, case, lines.len())
            .await?;
        self.confirmed_query(shard, LastAddresses(lines)).await
    }

    /// Proves to a caller in which minutes an order's accounts confirmed phone numbers, and logs
    /// the query. All its pages and partitions share one leaf.
    pub(crate) async fn look_up_confirmations(
        &self,
        peer: &Identity,
        message: LookUpConfirmations,
    ) -> Result<ConfirmationPage, Refusal> {
        let shard = message.shard;
        self.check_enrolled(peer, shard).await?;
        let key = key(&peer.id, Procedure::LogLookups, |e| {
            e.text("confirmations").text(&message.case);
            for subject in &message.subjects {
                e.bytes(&subject.0);
            }
        });

        let case = message.case.clone();
        self.log_accounts(peer, shard, key, case, message.subjects.len())
            .await?;
        self.confirmed_query(shard, message).await
    }

    /// Has the home group log a query about several accounts, and charge it to the caller's budget.
    async fn log_accounts(
        &self,
        peer: &Identity,
        shard: ShardId,
        key: CommandKey,
        case: String,
        accounts: usize,
    ) -> Result<Accepted, Refusal> {
        check_case(&case)?;
        let home = ShardId::home(shard.jurisdiction);
        let lookups = LogLookups {
            look: LogLookup {
                shard: home,
                by: peer.id.clone(),
                key,
                case,
            },
            // On overflow, use a count that no budget allows.
            accounts: u32::try_from(accounts).unwrap_or(u32::MAX),
        };

        match self.check_leads(home) {
            Ok(_) => {
                self.enter_lookup(lookups.look, Some(lookups.accounts))
                    .await
            }
            Err(_) => self.call_group(home, calls::LOG_LOOKUPS, &lookups).await,
        }
    }

    /// Logs a query about the days on which a subject has records. The leader of another partition
    /// asks for this before it answers the query.
    pub(crate) async fn log_lookup(
        &self,
        peer: &Identity,
        message: LogLookup,
    ) -> Result<Accepted, Refusal> {
        self.check_has_group(peer, message.shard.jurisdiction)?;
        self.enter_lookup(message, None).await
    }

    /// Logs a query about which of several accounts have records. The leader of another partition
    /// asks for this before it answers the query.
    pub(crate) async fn log_lookups(
        &self,
        peer: &Identity,
        message: LogLookups,
    ) -> Result<Accepted, Refusal> {
        self.check_has_group(peer, message.look.shard.jurisdiction)?;
        self.enter_lookup(message.look, Some(message.accounts))
            .await
    }

    /// Writes to the audit log that a caller is looking up one subject, or the given number of
    /// `accounts`.
    pub(crate) async fn enter_lookup(
        &self,
        lookup: LogLookup,
        accounts: Option<u32>,
    ) -> Result<Accepted, Refusal> {
        let case = lookup.case;
        let body = match accounts {
            Some(accounts) => CommandBody::LogLookups { case, accounts },
            None => CommandBody::LogLookup { case },
        };
        self.propose_keyed(lookup.key, &lookup.by, lookup.shard, body)
            .await?;
        Ok(Accepted)
    }
}
