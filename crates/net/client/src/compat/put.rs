//! The methods by which programs written against earlier releases store records in one shard. Each
//! is a wrapper around [`store`].

use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::Rank;
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::SubjectPseudonym;
use zeroize::Zeroizing;

use crate::normalise::ContentTag;
use crate::sealing::{Appended, PreparedRecord, Sealed, Sealing, SealingError, store};

/// An account id that is sealed with its record. It is zeroed on drop.
type AccountId = Zeroizing<String>;

impl Sealing {
    /// Seals and stores up to one block of records. Returns one result for each record, in order.
    ///
    /// # Errors
    /// Returns [`SealingError`] if nothing was stored, or if the records are invalid.
    pub async fn put(
        &self,
        records: Vec<RecordToSeal>,
        pseudonym_version: u16,
    ) -> Result<Vec<Sealed>, SealingError> {
        let contents = vec![ContentTag::NONE; records.len()];
        self.put_tagged(records, contents, pseudonym_version).await
    }

    /// Stores records like [`Sealing::put`], with a tag of each record's content. If an id is
    /// already stored, the tag lets the shard tell a duplicate from a conflicting record.
    ///
    /// # Errors
    /// As [`Sealing::put`].
    #[doc(hidden)]
    pub async fn put_tagged(
        &self,
        records: Vec<RecordToSeal>,
        contents: Vec<ContentTag>,
        pseudonym_version: u16,
    ) -> Result<Vec<Sealed>, SealingError> {
        let identifiers = vec![None; records.len()];
        self.put_searchable(records, contents, identifiers, pseudonym_version)
            .await
    }

    /// Stores records like [`Sealing::put_tagged`], and makes them searchable. A record that comes
    /// with the pseudonym of its phone number or address (`bailiwick_threshold::Identifier`) can
    /// later be found by it, provided that the trust file enables search and the shard accepts
    /// search tokens.
    ///
    /// # Errors
    /// As [`Sealing::put`].
    #[doc(hidden)]
    pub async fn put_searchable(
        &self,
        records: Vec<RecordToSeal>,
        contents: Vec<ContentTag>,
        identifiers: Vec<Option<SubjectPseudonym>>,
        pseudonym_version: u16,
    ) -> Result<Vec<Sealed>, SealingError> {
        let numbers = vec![NumberTag::NONE; records.len()];
        self.put_numbered(records, (contents, numbers), identifiers, pseudonym_version)
            .await
            .map(|all| all.into_iter().map(|appended| appended.sealed).collect())
    }

    /// Stores records like [`Sealing::put_searchable`], with the tag of each phone number
    /// ([`crate::normalise::RecordKey::number_tag`]). Without the tags, an answer to an order
    /// cannot tell whether a record outside its window confirmed the same number or changed it.
    ///
    /// # Errors
    /// As [`Sealing::put`].
    #[doc(hidden)]
    pub async fn put_numbered(
        &self,
        records: Vec<RecordToSeal>,
        (contents, numbers): (Vec<ContentTag>, Vec<NumberTag>),
        identifiers: Vec<Option<SubjectPseudonym>>,
        pseudonym_version: u16,
    ) -> Result<Vec<Appended>, SealingError> {
        let numbers = numbers.into_iter().map(|tag| (tag, Rank::NONE)).collect();
        let search = (identifiers, vec![None; records.len()]);
        self.put_ranked(records, (contents, numbers), search, pseudonym_version)
            .await
    }

    /// Stores records like [`Sealing::put_numbered`], with each record's rank beside its tag
    /// ([`crate::normalise::RecordKey::rank_of`]). Without the ranks, vaults cannot order an
    /// account's records, endings and deletions within a minute.
    ///
    /// A searchable record may also come with its account id. The id is then sealed in the record,
    /// so that an answer can name the account that a search found, and a login can be matched by
    /// its port.
    ///
    /// # Errors
    /// As [`Sealing::put`].
    #[doc(hidden)]
    pub async fn put_ranked(
        &self,
        records: Vec<RecordToSeal>,
        (contents, numbers): (Vec<ContentTag>, Vec<(NumberTag, Rank)>),
        (identifiers, accounts): (Vec<Option<SubjectPseudonym>>, Vec<Option<AccountId>>),
        pseudonym_version: u16,
    ) -> Result<Vec<Appended>, SealingError> {
        if [
            contents.len(),
            numbers.len(),
            identifiers.len(),
            accounts.len(),
        ] != [records.len(); 4]
        {
            return Err(SealingError::Record(
                "expected one tag and one identifier for each record".to_owned(),
            ));
        }

        let tags = contents.into_iter().zip(numbers);
        let search = identifiers.into_iter().zip(accounts);
        let prepared = records.into_iter().zip(tags.zip(search)).map(
            |(record, ((content, (number, rank)), (identifier, account)))| PreparedRecord {
                content,
                number,
                rank,
                identifier,
                account,
                ..PreparedRecord::new(self.shard(), record, pseudonym_version)
            },
        );

        let results = store(vec![self], prepared.collect()).await;
        if results.iter().all(Result::is_err) {
            return results.into_iter().collect();
        }

        // Only the numbers or only the addresses have failed, and the caller must send those again.
        let unknown = Appended::from(Sealed::Unknown);
        let or_unknown = |result: Result<Appended, SealingError>| result.unwrap_or(unknown);
        Ok(results.into_iter().map(or_unknown).collect())
    }
}
