//! Computes pseudonyms: the keyed hashes that replace account ids in labels, and phone numbers and
//! IP addresses in searches.
//!
//! ```text
//! pseudonym = first 16 bytes of HMAC-SHA256(key, account id)
//! q         = first 16 bytes of HMAC-SHA256(key, 0 || kind || digits or address)
//! ```
//! Each jurisdiction has its own key, which is never given to a vault.

use std::fmt;
#[cfg(feature = "full")]
use std::fmt::Write;
use std::net::IpAddr;

#[cfg(feature = "full")]
use bailiwick_envelope::record::Plaintext;
use bailiwick_envelope::sha256;
use bailiwick_hashing::{Message, SecretDigests, hmac_each};
use bailiwick_types::account::{number_or_address, unmarked};
use bailiwick_types::number_forms::other_form;
use bailiwick_types::{Category, Digest, Name, SubjectPseudonym, searchable};
use zeroize::Zeroizing;

use crate::later_keys::LaterKey;
use crate::prf::Prf;

/// A jurisdiction's first pseudonym key, with the later ones. It is zeroed on drop and is not
/// `Clone`, and its `Debug` output is redacted.
pub struct PseudonymKey {
    /// The first key's version. A label has this, or the number of a later key.
    pub version: u16,
    key: Prf,
    pub(crate) later_keys: Vec<LaterKey>,
}

impl PseudonymKey {
    /// Creates a key from its version and bytes.
    pub fn new(version: u16, key: [u8; 32]) -> Self {
        let key = Prf::new(&Zeroizing::new(key));
        Self {
            version,
            key,
            later_keys: Vec::new(),
        }
    }
}

impl fmt::Debug for PseudonymKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "PseudonymKey(version {}, redacted)",
            self.version
        )
    }
}

/// Computes the pseudonym of an account under a jurisdiction's first key.
pub fn pseudonym(key: &PseudonymKey, account: &str) -> SubjectPseudonym {
    first_bytes(key, &[account.as_bytes()])
}

/// Computes the keyed hash by which an order's ending names its case. Of the reference, only the
/// letters and digits count, in upper case.
pub fn case_hash(key: &PseudonymKey, authority: &Name, reference: &str) -> Digest {
    // No account id has a control character.
    let case = format!("\u{1}ending {authority} {}", searchable(reference));
    sha256(&pseudonym(key, &case).0)
}

/// Computes the salt of an order that no officer has signed. The same text then has the same id in
/// every jurisdiction, and no vault can test a guess of it.
#[cfg(feature = "full")]
pub fn order_salt(key: &PseudonymKey, text: &str) -> [u8; 32] {
    sha256(&pseudonym(key, &format!("\u{1}order {text}")).0).0
}

/// Computes [`pseudonym`] of each account under its key, several at once.
pub fn pseudonyms<'a>(
    accounts: impl IntoIterator<Item = (&'a PseudonymKey, &'a str)>,
) -> Vec<SubjectPseudonym> {
    first_bytes_each(&Vec::from_iter(accounts), |account, message| {
        message.raw(account.as_bytes());
    })
}

/// Computes [`Identifier::pseudonym`] of each record's phone number or IP address under its key,
/// several at once.
#[cfg(feature = "full")]
pub fn identifier_pseudonyms<'a>(
    records: impl IntoIterator<Item = (&'a PseudonymKey, &'a Plaintext)>,
) -> Vec<SubjectPseudonym> {
    first_bytes_each(&Vec::from_iter(records), write_identifier)
}

/// Computes the pseudonym of the account that an order names, with or without the mark
/// `account(ID)`.
pub fn named_pseudonym(key: &PseudonymKey, name: &str) -> SubjectPseudonym {
    pseudonym(key, unmarked(name))
}

/// A phone number or an IP address by which an order identifies a person. Its `Debug` output shows
/// only the kind.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Identifier {
    /// A phone number as E.164 digits, without the leading `+`.
    Phone(String),
    /// An IP address. An IPv4-mapped address is treated as the IPv4 address.
    Ip(IpAddr),
}

impl Identifier {
    /// Returns the identifier by which a search would find a record with this plaintext.
    #[cfg(feature = "full")]
    pub fn from_plaintext(plaintext: &Plaintext) -> Self {
        match plaintext {
            Plaintext::Phone(phone) => Self::Phone(phone.digits.clone()),
            Plaintext::Ip(ip) => Self::Ip(ip.address.to_canonical()),
        }
    }

    /// Parses a subject of an order as a phone number or an IP address. Returns `None` for an
    /// account id.
    pub fn parse(text: &str) -> Option<Self> {
        match number_or_address(text)? {
            (Category::Phone, number) => Some(Self::Phone(number.trim_start_matches('+').into())),
            (Category::Ip, address) => address.parse().ok().map(Self::Ip),
        }
    }

    /// Returns every form in which this phone number or IP address may have been stored, beginning
    /// with this one.
    pub fn forms(&self) -> impl Iterator<Item = Self> + use<> {
        let other = match self {
            Self::Phone(digits) => other_form(digits).map(Self::Phone),
            Self::Ip(_) => None,
        };
        std::iter::once(self.clone()).chain(other)
    }

    /// Returns the kind of record that contains this identifier.
    pub fn category(&self) -> Category {
        match self {
            Self::Phone(_) => Category::Phone,
            Self::Ip(_) => Category::Ip,
        }
    }

    /// Computes the pseudonym `q` of this phone number or IP address. It stands for the number or
    /// address in a request, and when search tokens (the values by which vaults look records up)
    /// are computed. It cannot collide with an account's pseudonym, because its input starts with a
    /// zero byte and account ids have no control characters.
    pub fn pseudonym(&self, key: &PseudonymKey) -> SubjectPseudonym {
        let text = match self {
            Self::Phone(digits) => digits.clone(),
            Self::Ip(address) => address.to_canonical().to_string(),
        };
        first_bytes(key, &[&[0, self.category().code()], text.as_bytes()])
    }
}

impl fmt::Debug for Identifier {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Identifier({}, redacted)", self.category())
    }
}

fn first_bytes(key: &PseudonymKey, message: &[&[u8]]) -> SubjectPseudonym {
    let digest = key.key.mac_concatenated(message);
    let mut first = [0; 16];
    first.copy_from_slice(&digest[..16]);
    SubjectPseudonym(first)
}

fn first_bytes_each<T: ?Sized>(
    items: &[(&PseudonymKey, &T)],
    write: impl Fn(&T, &mut Message),
) -> Vec<SubjectPseudonym> {
    let mut macs = SecretDigests::new(items.len());
    hmac_each(
        &mut macs,
        &|index| &items[index].0.key.0,
        &mut |index, message| {
            write(items[index].1, message);
        },
    );
    let truncate = |mac: &[u8; 32]| SubjectPseudonym(std::array::from_fn(|byte| mac[byte]));
    macs.iter().map(truncate).collect()
}

/// Writes the input of [`Identifier::pseudonym`], without a copy of the number or address.
#[cfg(feature = "full")]
fn write_identifier(plaintext: &Plaintext, message: &mut Message) {
    message.raw(&[0, plaintext.category().code()]);
    match plaintext {
        Plaintext::Phone(phone) => {
            message.raw(phone.digits.as_bytes());
        }
        Plaintext::Ip(ip) => {
            write!(message, "{}", ip.address.to_canonical()).expect("a message takes any text");
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, TransportProtocol};
    use bailiwick_types::Timestamp;

    use super::*;

    #[test]
    fn a_cases_hash_and_an_orders_salt_depend_on_the_key_and_on_the_text() {
        let [key, other] = [1, 2].map(|byte| PseudonymKey::new(1, [byte; 32]));
        let [court, police]: [Name; 2] =
            ["court", "police"].map(|name| name.parse().expect("a name"));

        let hash = case_hash(&key, &court, "1 Js 47/26");
        assert_eq!(hash, case_hash(&key, &court, "1JS 47-26"));
        assert_ne!(hash, case_hash(&key, &court, "1 Js 48/26"));
        assert_ne!(hash, case_hash(&key, &police, "1 Js 47/26"));
        assert_ne!(hash, case_hash(&other, &court, "1 Js 47/26"));

        let salt = order_salt(&key, "an order");
        assert_ne!(salt, order_salt(&key, "another order"));
        assert_ne!(salt, order_salt(&other, "an order"));
    }

    #[test]
    fn several_pseudonyms_equal_single_ones() {
        let keys = [1, 2, 3].map(|byte| PseudonymKey::new(1, [byte; 32]));
        let accounts: Vec<String> = (0..20).map(|length| "account".repeat(length)).collect();
        let named = || keys.iter().cycle().zip(accounts.iter().map(String::as_str));
        let expected = named().map(|(key, account)| pseudonym(key, account));
        assert_eq!(pseudonyms(named()), Vec::from_iter(expected));

        let addresses = ["203.0.113.7", "::ffff:203.0.113.7", "2001:db8::1:0:0:a"].map(|text| {
            Plaintext::Ip(IpRecord {
                address: text.parse().expect("an address"),
                port: None,
                transport: TransportProtocol::Tcp,
                event: IpEvent::Login,
                seen_at: Timestamp(0),
                accuracy_ms: 0,
            })
        });

        let phone = Plaintext::Phone(PhoneRecord {
            digits: "33612345678".to_owned(),
            confirmed_at: Timestamp(0),
        });
        let records = || keys.iter().cycle().zip(addresses.iter().chain([&phone]));
        let expected =
            records().map(|(key, record)| Identifier::from_plaintext(record).pseudonym(key));
        assert_eq!(identifier_pseudonyms(records()), Vec::from_iter(expected));
    }

    #[test]
    fn accounts_and_keys_separate_pseudonyms() {
        let key = PseudonymKey::new(1, [1; 32]);
        assert_eq!(pseudonym(&key, "a"), pseudonym(&key, "a"));
        assert_ne!(pseudonym(&key, "a"), pseudonym(&key, "b"));
        let other = PseudonymKey::new(2, [2; 32]);
        assert_ne!(pseudonym(&key, "a"), pseudonym(&other, "a"));
        assert_eq!(format!("{key:?}"), "PseudonymKey(version 1, redacted)");
    }

    #[test]
    fn identifiers_are_no_accounts_and_have_one_form() {
        let key = PseudonymKey::new(1, [1; 32]);
        let phone = Identifier::Phone("33612345678".to_owned());
        assert_ne!(phone.pseudonym(&key), pseudonym(&key, "33612345678"));
        let [plain, mapped] = ["203.0.113.7", "::ffff:203.0.113.7"]
            .map(|text| Identifier::Ip(text.parse().expect("an address")));
        assert_eq!(plain.pseudonym(&key), mapped.pseudonym(&key));
        assert_ne!(plain.pseudonym(&key), phone.pseudonym(&key));
        assert_eq!(format!("{phone:?}"), "Identifier(phone, redacted)");
        assert_eq!(Identifier::parse("+33 6 12 34 56 78"), Some(phone));
        assert_eq!(
            Identifier::parse("::ffff:203.0.113.7").map(|identifier| identifier.pseudonym(&key)),
            Some(plain.pseudonym(&key))
        );
        assert_eq!(Identifier::parse("33612345678"), None);
    }

    #[test]
    fn a_marked_number_names_an_account_and_needs_no_search() {
        let key = PseudonymKey::new(1, [1; 32]);
        let name = "account(+33612345678)";
        assert_eq!(Identifier::parse(name), None);
        assert_eq!(named_pseudonym(&key, name), pseudonym(&key, "+33612345678"));
        assert_eq!(named_pseudonym(&key, "alice"), pseudonym(&key, "alice"));
    }
}
