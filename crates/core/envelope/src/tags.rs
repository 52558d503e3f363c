//! All domain separation tags (docs/explanation/cryptography.md section 3). Hashes, signatures,
//! MACs and HPKE contexts each have their own tag type, so a tag of one kind cannot be used for
//! another.

use bailiwick_hashing::Message;
use bailiwick_types::Digest;
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;

use crate::encoding::Encoder;

macro_rules! tags {
    ($(#[$doc:meta])* $name:ident { $($(#[$variant_doc:meta])* $variant:ident = $text:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $name {
            $($(#[$variant_doc])* $variant,)+
        }

        impl $name {
            /// All tags.
            pub const ALL: &'static [Self] = &[$(Self::$variant,)+];

            /// Returns the tag's text.
            #[inline]
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $text,)+
                }
            }
        }
    };
}

tags! {
    /// The tag `T` that says which kind of object is hashed: `H(T, ..) =
    /// SHA-256(E("bailiwick/v1/" + T, ..))`.
    HashTag {
        /// A key certificate's body.
        Certificate = "cert",
        /// A key period: certificate id and number.
        Period = "period",
        /// A session key's context.
        Context = "ctx",
        /// A session header's body.
        HeaderBody = "hb",
        /// A session id.
        SessionId = "sid",
        /// An edge's id and key.
        EdgeCertificate = "edgecert",
        /// A record's label and plaintext, from which the random value `rho` in its commitment is
        /// derived.
        LabelPlaintext = "lp",
        /// The commitment to a plaintext.
        Alpha = "alpha",
        /// The input `x` from which approvers compute their shares of a record's key.
        RecordInput = "x",
        /// A batch manifest's leaf.
        Leaf = "leaf",
        /// A batch manifest. The next manifest includes this hash, which chains the blocks.
        Manifest = "man",
        /// A disclosure request.
        Request = "req",
        /// A frozen selection.
        Selection = "selection",
        /// A recipient's key.
        RecipientKey = "recipient",
        /// A salted commitment in a log leaf.
        Commitment = "commit",
        /// The input that derives a leaf's salt from its command's salt.
        Salt = "salt",
        /// A reviewer's checklist.
        Checklist = "checklist",
        /// A policy file.
        Policy = "policy",
        /// The input from which the key of a held record's capsule is derived.
        Hold = "hold",
        /// A hold's terms, from which its id is derived.
        HoldOrder = "holdorder",
        /// A roster update.
        RosterUpdate = "update",
        /// A command's content, from which its idempotency key is derived.
        CommandKey = "command",
        /// A document of an order.
        Document = "document",
        /// An order, as its authority wrote it.
        Order = "order",
        /// The input that derives the key to which an order's files are sealed.
        Files = "files",
        /// The findings of all policy rules for a request.
        Findings = "findings",
        /// A subject's pseudonym, hashed to choose its partition.
        Partition = "partition",
        /// An authority's entry in a register.
        Authority = "authority",
        /// The phone number or address used to call an authority back.
        Contact = "contact",
        /// The receipt of an erasure that a subject asked for.
        Receipt = "receipt",
        /// A forum and a subject that it asks about, hashed for the subject's tag in the quarterly
        /// report.
        User = "user",
        /// The running digest of the blocks that a group has stored.
        Stored = "stored",
        /// A record that was erased from the index of a key period.
        Tombstone = "tombstone",
        /// The input of the record key, for a rank or the id of a row.
        Record = "record",
        /// A phone number or an IP address, in the ids and tags that edges up to 1.7.0 derived.
        Identifier = "identifier",
        /// A passkey's credential. The hash is used in place of a public key.
        Credential = "credential",
        /// The challenge that a passkey signs.
        Challenge = "challenge",
        /// The PRF input of a search for a phone number or an IP address.
        Search = "search",
        /// A record's search token.
        SearchToken = "token",
        /// A code, a digest or a shared key of the set-up.
        Setup = "setup",
    }
}

/// The one-byte tag of a hash in a key period's index.
///
/// An index has a hash for every record. A longer tag would make SHA-256 process two blocks and
/// take twice as long. These values cannot collide with other hashes: RFC 6962 uses the bytes 0 and
/// 1, and every `E(..)` begins with 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum IndexTag {
    /// A record.
    Entry = 2,
    /// A subject's records.
    Listed = 3,
    /// A subject.
    Owner = 4,
}

impl IndexTag {
    /// Computes `SHA-256(T | field | ..)`. The fields must have fixed sizes and fit in one SHA-256
    /// block.
    pub(crate) fn hash<const N: usize>(self, fields: [&[u8]; N]) -> Digest {
        let mut message = [self as u8; 55];
        let mut length = 1;
        for field in fields {
            message[length..][..field.len()].copy_from_slice(field);
            length += field.len();
        }
        sha256(&message[..length])
    }
}

tags! {
    /// The tag `T` that says what a signature is for: `Sig(sk, T, ..)` is Ed25519 over
    /// `H("sig/" + T, ..)`.
    SignatureTag {
        /// A member signs a key certificate.
        Certificate = "cert",
        /// A member offers its keys for a certificate.
        Offer = "offer",
        /// An edge signs a session header.
        Header = "hdr",
        /// An edge signs a batch manifest.
        Manifest = "man",
        /// A member acknowledges a session.
        Acknowledge = "ok",
        /// A member complains that its part of a session is invalid.
        Complain = "complaint",
        /// A reviewer decides.
        Approve = "approve",
        /// A member signs the values it releases.
        Release = "rel",
        /// A member refuses to release.
        Refuse = "refuse",
        /// A member is about to erase a period's keys.
        EraseIntent = "erase",
        /// A member attests erasure.
        Erased = "erased",
        /// A member signs a roster update.
        RosterUpdate = "roster",
        /// A holder re-supplies its keys of an old session.
        Resupply = "resupply",
        /// A reviewer decides about a hold.
        Hold = "hold",
        /// A member states that it keeps a hold's capsules.
        Capsules = "capsules",
        /// An officer sends an order.
        Order = "order",
        /// An authority validates another one's order.
        Validate = "validate",
        /// A person states something about a case.
        Statement = "statement",
        /// A member assesses a request.
        Assess = "assess",
        /// A person of the rights panel decides.
        Panel = "panel",
        /// A member agrees that a log continues under a new origin.
        Continue = "continue",
        /// A person proposes or confirms a change of the register or of a policy.
        Change = "change",
        /// A member signs an entry in its ledger of released values.
        Issued = "issued",
        /// A reviewer confirms or takes back a decision that was signed with a passkey.
        SecondLook = "second",
        /// A member lists the keys that may sign commands and statements.
        Signers = "signers",
        /// An operator or a service signs a command.
        Command = "command",
        /// A card, a roster or a bundle of the set-up.
        Setup = "setup",
    }
}

tags! {
    /// The tag that says which value a MAC derives. It is padded to 8 bytes with zeros.
    MacTag {
        /// The commitment to a session key.
        Commitment = "com",
        /// The first in the chain of keys that is derived from a session key, one for each block.
        Root = "root",
        /// A block's key.
        Block = "blk",
        /// The next in the chain of keys that is derived from a session key, one for each block.
        Next = "next",
        /// A record's commitment randomness.
        Rho = "rho",
        /// A share of a record's key.
        Value = "prf",
        /// A hold's capsule.
        Hold = "hold",
        /// A subject's tag in the quarterly report.
        User = "user",
        /// A record's id, from its content.
        Record = "record",
        /// The key of a session's search tokens.
        Search = "search",
    }
}

tags! {
    /// The tag that says which kind of message HPKE encrypts.
    HpkeTag {
        /// A session's part for a member.
        Part = "part",
        /// An approver's released shares, encrypted to the recipient.
        Release = "rel",
        /// A re-supplied part.
        Resupply = "resupply",
        /// Sealed documents for a member.
        Documents = "documents",
        /// The shared keys of the set-up, for an organisation or one of its members.
        Setup = "setup",
    }
}

impl MacTag {
    /// Returns the padded 8-byte tag that precedes the MAC's input.
    #[inline]
    pub const fn bytes(self) -> [u8; 8] {
        let text = self.as_str().as_bytes();
        let mut bytes = [0; 8];
        let mut offset = 0;
        while offset < text.len() {
            bytes[offset] = text[offset];
            offset += 1;
        }
        bytes
    }
}

impl HpkeTag {
    /// Builds the HPKE context `info = E(tag, ..)` from the fields that `fill` writes.
    pub fn info(self, fill: impl FnOnce(&mut Encoder)) -> Vec<u8> {
        let mut encoder = Encoder::new();
        encoder.text(self.as_str());
        fill(&mut encoder);
        encoder.finish()
    }
}

const PREFIX: &str = "bailiwick/v1/";

fn tagged_hash(text: &str, group: &str, fill: impl FnOnce(&mut Encoder)) -> Digest {
    sha256(tagged_message(text, group, fill).as_bytes())
}

fn tagged_message(text: &str, group: &str, fill: impl FnOnce(&mut Encoder)) -> Encoder {
    let mut encoder = Encoder::with_capacity(384);
    encoder.concatenated_text([PREFIX, group, text]);
    fill(&mut encoder);
    encoder
}

/// Returns the bytes that `H(T, ..)` passes to SHA-256.
#[cfg(feature = "full")]
pub(crate) fn hash_input(tag: HashTag, fill: impl FnOnce(&mut Encoder)) -> Vec<u8> {
    tagged_message(tag.as_str(), "", fill).finish()
}

/// Computes `H(T, ..) = SHA-256(E("bailiwick/v1/" + T, ..))` over the fields that `fill` writes.
pub fn hash(tag: HashTag, fill: impl FnOnce(&mut Encoder)) -> Digest {
    tagged_hash(tag.as_str(), "", fill)
}

/// Computes [`hash`] for each of `digests`, several at once. `fill` writes the fields of the
/// message with the given index, by [`Message::field`]. It is called once for each index, in
/// ascending order. No copy of a message stays in memory.
pub fn hash_each(
    tag: HashTag,
    digests: &mut [[u8; 32]],
    mut fill: impl FnMut(usize, &mut Message),
) {
    let text = tag.as_str();
    let length = ((PREFIX.len() + text.len()) as u32).to_be_bytes();
    sha256_each(digests, |index, message| {
        fill(
            index,
            message
                .raw(&length)
                .raw(PREFIX.as_bytes())
                .raw(text.as_bytes()),
        );
    });
}

/// Computes [`sha256`] for each of `digests`, in the manner of [`hash_each`].
pub fn sha256_each(digests: &mut [[u8; 32]], mut fill: impl FnMut(usize, &mut Message)) {
    bailiwick_hashing::sha256_each(digests, &mut fill);
}

/// Computes `H("sig/" + T, ..)`, the digest that a signature with this tag covers.
pub fn signature_hash(tag: SignatureTag, fill: impl FnOnce(&mut Encoder)) -> Digest {
    tagged_hash(tag.as_str(), "sig/", fill)
}

/// SHA-256's initial state: "the first 32 bits of the fractional parts of the square roots of the
/// first eight prime numbers" (FIPS 180-4 section 5.3.3).
pub const SHA256_INITIAL: [u32; 8] = bailiwick_hashing::INITIAL_STATE;

/// Computes plain SHA-256, without a tag. Used for ciphertexts and files.
pub fn sha256(bytes: &[u8]) -> Digest {
    Digest(bailiwick_tlog::sha256(bytes))
}

/// Computes `mac(k, t, x) = HMAC-SHA256(k, t || x)` with a 32-byte key, an 8-byte tag and a 32-byte
/// input.
pub fn mac(key: &[u8; 32], tag: MacTag, input: &[u8; 32]) -> [u8; 32] {
    let mut mac =
        <Hmac<Sha256> as KeyInit>::new_from_slice(key).expect("HMAC takes a key of any length");
    mac.update(&tag.bytes());
    mac.update(input);
    mac.finalize().into_bytes().into()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// The tags' texts are part of the format, and no two of one kind are equal. Hash tags and
    /// signature tags cannot collide, because signatures add the prefix `sig/`.
    #[test]
    fn domain_tags_fixed_and_distinct() {
        fn assert_distinct(texts: &[&str]) {
            assert_eq!(
                texts.iter().collect::<BTreeSet<_>>().len(),
                texts.len(),
                "{texts:?}"
            );
            assert!(texts.iter().all(|text| !text.contains('/')));
        }

        let hashes: Vec<_> = HashTag::ALL.iter().map(|tag| tag.as_str()).collect();
        let signatures: Vec<_> = SignatureTag::ALL.iter().map(|tag| tag.as_str()).collect();
        let macs: Vec<_> = MacTag::ALL.iter().map(|tag| tag.as_str()).collect();
        let hpke: Vec<_> = HpkeTag::ALL.iter().map(|tag| tag.as_str()).collect();
        for texts in [&hashes, &signatures, &macs, &hpke] {
            assert_distinct(texts);
        }

        assert_eq!(
            hashes.join(" "),
            "cert period ctx hb sid edgecert lp alpha x leaf man req selection recipient commit salt \
             checklist policy hold holdorder update command document order files findings partition \
             authority contact receipt user stored tombstone record identifier credential challenge search \
             token setup"
        );
        assert_eq!(
            signatures.join(" "),
            "cert offer hdr man ok complaint approve rel refuse erase erased roster resupply hold \
             capsules order validate statement assess panel continue change issued second signers command \
             setup"
        );
        assert_eq!(
            macs,
            [
                "com", "root", "blk", "next", "rho", "prf", "hold", "user", "record", "search"
            ]
        );
        assert_eq!(hpke, ["part", "rel", "resupply", "documents", "setup"]);
        assert_eq!(MacTag::Value.bytes(), *b"prf\0\0\0\0\0");

        let as_hash = hash(HashTag::Certificate, |_| {});
        assert_ne!(as_hash, signature_hash(SignatureTag::Certificate, |_| {}));
    }

    #[test]
    fn hash_is_sha256_of_the_tagged_encoding() {
        let mut encoder = Encoder::new();
        encoder.text("bailiwick/v1/x").u8(7);
        assert_eq!(
            hash(HashTag::RecordInput, |e| {
                e.u8(7);
            }),
            sha256(encoder.as_bytes())
        );
    }

    #[test]
    fn hashing_several_messages_equals_hashing_each() {
        for tag in HashTag::ALL {
            let mut digests = [[0; 32]; 11];
            hash_each(*tag, &mut digests, |index, message| {
                message.field(&[index as u8]).field(b"text");
            });
            for (index, digest) in (0..).zip(digests) {
                let expected = hash(*tag, |e| {
                    e.u8(index).text("text");
                });
                assert_eq!(digest, expected.0);
            }
        }
    }
}
