//! Computes search tokens (docs/explanation/cryptography.md section 14). An edge stores a token
//! with each record. The recipient of a search recomputes the same tokens from the committees'
//! values, to find the subjects who used a phone number or an IP address.
//!
//! Vaults look up records by token. `bailiwick-release-checks` decides whether a member may release
//! values for a search, as it does for records.

use std::collections::BTreeMap;

use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::details::{LOGIN_BYTES, LoginDetails};
use bailiwick_envelope::record::IpRecord;
use bailiwick_envelope::search::{SearchToken, SearchValue, search_input};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{HashTag, MacTag, hash_each};
use bailiwick_hashing::{Message, SecretDigests};
use bailiwick_types::{Category, KeyId, RequestId, Role, SessionId, SubjectPseudonym};

use crate::opening::{OpeningError, UnfitPartial, collect_answers};
use crate::partial::VerifiedPartial;
use crate::prf::{Prf, RECORDS_AT_ONCE};
use crate::subsets::CommitteeShares;

/// A session's keys `f` for computing search tokens, by which vaults look up records. They are in
/// canonical order, and are zeroed on drop.
pub(crate) struct SearchKeys(Vec<Prf>);

impl SearchKeys {
    pub(crate) fn new(keys: Vec<Prf>) -> Self {
        Self(keys)
    }

    /// Computes the search token of each record of a block, and encrypts the details of each login.
    pub(crate) fn tokens(
        &self,
        sid: &SessionId,
        block: u16,
        requests: &[TokenRequest<'_>],
    ) -> Vec<(SearchToken, Option<[u8; LOGIN_BYTES]>)> {
        let count = self.0.len();
        let at_once = requests.len().min(RECORDS_AT_ONCE);
        let mut values = SecretDigests::new(count * at_once);
        let mut scratch = SecretDigests::new(2 * at_once);
        let mut tokens = Vec::with_capacity(requests.len());

        let mut logins = Vec::with_capacity(at_once);
        for requests in requests.chunks(RECORDS_AT_ONCE) {
            let (digests, pads) = scratch.split_at_mut(requests.len());
            hash_each(HashTag::Search, digests, |index, message| {
                let request = &requests[index];
                message
                    .field(&sid.0)
                    .field(&[request.category.code()])
                    .field(&request.identifier.0);
            });

            Prf::mac_under_each(&self.0, MacTag::Value, digests, &mut values);
            let write_values = |index: usize, message: &mut Message| {
                for value in &values[index * count..][..count] {
                    message.field(value);
                }
            };
            hash_each(HashTag::SearchToken, digests, write_values);
            logins.clear();
            logins.extend((0..requests.len()).filter(|index| requests[*index].login.is_some()));

            hash_each(
                HashTag::SearchToken,
                &mut pads[..logins.len()],
                |login, message| {
                    let index = requests[logins[login]].index;
                    message
                        .field(b"login")
                        .field(&block.to_be_bytes())
                        .field(&index.to_be_bytes());
                    write_values(logins[login], message);
                },
            );

            let mut pads = pads.iter();
            tokens.extend(requests.iter().zip(digests).map(|(request, digest)| {
                let token = SearchToken(std::array::from_fn(|byte| digest[byte]));
                let login = request
                    .login
                    .and_then(|login| Some(LoginDetails::new(login).seal_with_pad(pads.next()?)));
                (token, login)
            }));
        }

        tokens
    }
}

/// A record that gets a search token.
pub(crate) struct TokenRequest<'a> {
    /// The record's number within its block.
    pub(crate) index: u16,
    pub(crate) category: Category,
    /// The pseudonym of the phone number or IP address.
    pub(crate) identifier: SubjectPseudonym,
    /// The login whose port and second are to be stored. A copy of them would not be wiped.
    pub(crate) login: Option<&'a IpRecord>,
}

/// One entry of a search's selection: a phone number or IP address to look for in one session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchedSession {
    /// The session's id.
    pub sid: SessionId,
    /// The session's key period.
    pub kid: KeyId,
    /// Whether the search is for a phone number or an IP address.
    pub category: Category,
    /// The identifier's pseudonym, from [`Identifier::pseudonym`](crate::Identifier::pseudonym).
    pub identifier: SubjectPseudonym,
}

/// A search token (a lookup key for the vaults) computed from approvers' shares. The records of one
/// phone number or IP address in one session have this token, unless an approver lied.
#[derive(Clone, PartialEq, Eq)]
pub struct FoundToken {
    /// The entry's index in the selection, from 0.
    pub index: u32,
    /// The token.
    pub token: SearchToken,
    /// The approvers' shares from which the search token was computed, in canonical order.
    pub values: Vec<SearchValue>,
}

impl std::fmt::Debug for FoundToken {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "FoundToken({}, redacted)", self.index)
    }
}

/// Computes the tokens for a search's selection from the members' partials. Each entry gives one
/// token, or several if the members' answers differ. Entries for which too few members have
/// answered are skipped.
///
/// # Errors
/// Returns [`OpeningError`] if `entries` does not match the selection, or if no token can be
/// computed.
pub fn find_tokens(
    certificates: &BTreeMap<KeyId, &VerifiedCertificate>,
    request: RequestId,
    selection: &Selection,
    entries: &[SearchedSession],
    partials: &[VerifiedPartial],
) -> Result<Vec<FoundToken>, OpeningError> {
    let inputs = entries.iter().map(|entry| {
        let input = search_input(&entry.sid, entry.category, &entry.identifier);
        (input, entry.category)
    });
    if selection.request != request || Selection::of(request, inputs) != *selection {
        return Err(OpeningError::NotTheSelection);
    }

    let mut unfit: Vec<UnfitPartial> = Vec::new();
    let answers = collect_answers(certificates, selection, partials, &mut unfit);
    let mut tokens = Vec::with_capacity(entries.len());
    let mut first_error = None;
    for (index, entry) in (0..).zip(entries) {
        let missing = OpeningError::UnknownPeriod { index };
        let Some(certificate) = certificates.get(&entry.kid) else {
            first_error.get_or_insert(missing);
            continue;
        };

        let sides = Role::ALL.map(|role| {
            let threshold = certificate.body().committee(role).threshold;
            let given = threshold.slots().filter_map(|slot| {
                let member = answers.get(&(entry.kid, role, slot))?;
                Some((slot, member.get(index)?.0))
            });
            CommitteeShares::new(threshold, given)
        });
        let enough = Role::ALL
            .into_iter()
            .zip(&sides)
            .try_for_each(|(role, side)| side.check_enough(index, role));

        match enough {
            Ok(()) => tokens.extend(tokens_from_shares(index, &sides)),
            Err(error) => {
                first_error.get_or_insert(error);
            }
        }
    }

    match first_error {
        Some(error) if tokens.is_empty() => Err(error),
        _ => Ok(tokens),
    }
}

/// Computes a search token (a lookup key for the vaults) for each distinct combination of the
/// approvers' shares. There is only one if all approvers agree.
fn tokens_from_shares(
    index: u32,
    [workflow, legal_review]: &[CommitteeShares<'_>; 2],
) -> Vec<FoundToken> {
    let rights = legal_review.all_values(Role::LegalReview);
    workflow
        .all_values(Role::Workflow)
        .into_iter()
        .flat_map(|left| rights.iter().map(move |right| [&left[..], right].concat()))
        .map(|values| FoundToken {
            index,
            token: SearchToken::of_values(values.iter().map(|(_, _, value)| value)),
            values,
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::mac;
    use bailiwick_envelope::record::{IpEvent, TransportProtocol};
    use bailiwick_types::Timestamp;

    use super::*;

    #[test]
    fn tokens_and_logins_equal_the_definitions() {
        let secrets: Vec<[u8; 32]> = (0..6).map(|byte| [byte; 32]).collect();
        let keys = SearchKeys::new(secrets.iter().map(Prf::new).collect());
        let sid = SessionId([8; 32]);

        let login = |number: u16| IpRecord {
            address: [192, 0, 2, 1].into(),
            port: Some(40_000 + number),
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: Timestamp(u64::from(number) * 1_000_000),
            accuracy_ms: 0,
        };

        let logins: Vec<IpRecord> = (0..256).map(login).collect();
        let request = |number: u8| TokenRequest {
            index: 300 + 2 * u16::from(number),
            category: [Category::Phone, Category::Ip, Category::Ip][usize::from(number % 3)],
            identifier: SubjectPseudonym([number; 16]),
            login: (number % 3 == 1).then(|| &logins[usize::from(number)]),
        };
        let requests: Vec<_> = (0..RECORDS_AT_ONCE as u8 + 11).map(request).collect();
        let expected = requests.iter().map(|request| {
            let input = search_input(&sid, request.category, &request.identifier);
            let value = |secret| mac(secret, MacTag::Value, &input.0);
            let values: Vec<_> = secrets.iter().map(value).collect();
            let login = request
                .login
                .map(|login| LoginDetails::new(login).seal(513, request.index, &values));
            (SearchToken::of_values(&values), login)
        });
        assert_eq!(keys.tokens(&sid, 513, &requests), Vec::from_iter(expected));
    }
}
