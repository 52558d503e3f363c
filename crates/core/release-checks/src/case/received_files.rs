//! Decrypts the files attached to an order, and looks for an authority's electronic signature or
//! seal on them. This matters when no officer signed the order itself. The issuing state's policy
//! decides whether such a signature is enough.

use std::collections::BTreeSet;

use bailiwick_envelope::order::{ATTACHMENTS, OrderDocument, SealedFile};
use bailiwick_policy::AuthorityEntry;
use bailiwick_threshold::open_file;
use bailiwick_types::seal::{SealFailure, VerifiedSignature};
use bailiwick_types::{Digest, Timestamp};

/// Finds the first file that is signed with one of the certificates that have these hashes, and
/// that were valid at this time. The driver supplies it, and parses the files in another process.
pub type SealFinder = fn(
    &[&[u8]],
    &BTreeSet<Digest>,
    Timestamp,
) -> Result<Option<(usize, VerifiedSignature)>, SealFailure>;

/// The decrypted attachments of an order, each with its file number.
pub(crate) struct ReceivedFiles(Vec<(u8, Vec<u8>)>);

impl ReceivedFiles {
    /// Decrypts the files that the vaults stored. A file that does not belong to this order proves
    /// nothing, and is skipped.
    pub(crate) fn open(document: &OrderDocument, sealed: &[SealedFile]) -> Self {
        let opened = sealed
            .iter()
            .take(ATTACHMENTS)
            .filter_map(|file| Some((file.number, open_file(document, file).ok()?)));
        Self(opened.collect())
    }

    /// Finds the first file that the authority signed or sealed with one of its registered
    /// certificates. Returns the file's number, counted from 1, and the signature.
    pub(crate) fn find_file_signed_by(
        &self,
        authority: &AuthorityEntry,
        received_at: Timestamp,
        find_seal: SealFinder,
    ) -> Result<Option<(u8, VerifiedSignature)>, SealFailure> {
        let files: Vec<&[u8]> = self.0.iter().map(|(_, file)| file.as_slice()).collect();
        let seal = find_seal(&files, &authority.seals, received_at)?;
        Ok(seal.and_then(|(index, signature)| Some((self.0.get(index)?.0 + 1, signature))))
    }
}
