//! The `Field` trait for values that encode as a single field, and macros that derive the canonical
//! encoding of a struct from a list of its fields.

use std::collections::BTreeSet;
use std::net::IpAddr;

use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::{
    Category, CertificateId, Digest, HoldId, Jurisdiction, KeyId, Minute, Name, Quarter, RecordId,
    RequestId, Role, SelectionId, SessionId, SessionNonce, Slot, SlotMask, SubjectPseudonym,
    Timestamp,
};

use crate::acknowledgement::Verdict;
use crate::approval::{DecisionSignature, RefusalCode};
use crate::change::PreservationPhase;
use crate::consent::ChangeStep;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::hold::HoldAction;
use crate::keys::{EncapsulationKey, IdentityKey, Signature};
use crate::request::Purpose;
use crate::roster::Departure;
use crate::second_look::LookAction;
use crate::tally::AskedCategory;
use crate::ticket::TicketPriority;

/// A value that encodes as a single field.
pub trait Field: Sized {
    /// Appends the field.
    fn put(&self, encoder: &mut Encoder);

    /// Reads the field. `name` identifies it in errors.
    ///
    /// # Errors
    /// Returns [`DecodeError`] if the field does not hold a valid value of this type.
    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError>;
}

/// Implements [`Canonical`] for a struct by encoding the listed fields in order. Also implements
/// `Field`, so that the struct can be nested in another as a single field.
///
/// ```text
/// lines[9]                              a list of at most 9 items
/// shard as fields                       the shard's fields inline, without nesting
/// role, slot | signature                adds a method `signed`, which encodes the fields before `|`
/// ; "to", "not after from": |line| ..   a validity rule: field to blame, message and predicate
/// ```
#[macro_export]
macro_rules! canonical_fields {
    (@put $encoder:ident, $value:expr) => {
        $crate::Field::put($value, $encoder)
    };
    (@put $encoder:ident, $value:expr, [$limit:expr]) => {
        $encoder.items($value)
    };
    (@put $encoder:ident, $value:expr, fields) => {
        $crate::Canonical::encode($value, $encoder)
    };
    (@take $decoder:ident, $name:expr) => {
        $crate::Field::take($decoder, $name)
    };
    (@take $decoder:ident, $name:expr, [$limit:expr]) => {
        $decoder.items($name, $limit)
    };
    (@take $decoder:ident, $name:expr, fields) => {
        $crate::Canonical::decode($decoder)
    };
    (
        $kind:ident as $name:literal:
        $($field:ident $([$limit:expr])? $(as $fields:ident)?),+ $(,)?
        $(; $wrong:literal, $reason:literal: $holds:expr)*
    ) => {
        impl $crate::Canonical for $kind {
            fn encode(&self, encoder: &mut $crate::Encoder) {
                $($crate::canonical_fields!(@put encoder, &self.$field $(, [$limit])? $(, $fields)?);)+
            }

            fn decode(decoder: &mut $crate::Decoder<'_>) -> Result<Self, $crate::DecodeError> {
                let value = Self {
                    $($field: $crate::canonical_fields!(
                        @take decoder, concat!($name, ".", stringify!($field)) $(, [$limit])? $(, $fields)?
                    )?,)+
                };
                $crate::encoding::checked(value, &[$((concat!($name, ".", $wrong), $reason, $holds)),*])
            }
        }
        $crate::nested_field!($kind);
    };
    (
        $kind:ident as $name:literal:
        $($signed:ident $([$signed_limit:expr])? $(as $signed_fields:ident)?),+
        | $($field:ident),+ $(,)?
        $(; $wrong:literal, $reason:literal: $holds:expr)*
    ) => {
        impl $kind {
            /// Appends the fields that the signature covers.
            fn signed(&self, encoder: &mut $crate::Encoder) {
                $($crate::canonical_fields!(@put encoder, &self.$signed $(, [$signed_limit])? $(, $signed_fields)?);)+
            }
        }
        $crate::canonical_fields!(
            $kind as $name: $($signed $([$signed_limit])? $(as $signed_fields)?,)+ $($field),+
            $(; $wrong, $reason: $holds)*
        );
    };
}

/// Implements `Field` for canonical types, by nesting the whole encoding in one field.
#[macro_export]
macro_rules! nested_field {
    ($($kind:ty),+ $(,)?) => {$(
        impl $crate::Field for $kind {
            fn put(&self, encoder: &mut $crate::Encoder) {
                encoder.list(|nested| $crate::Canonical::encode(self, nested));
            }

            fn take(
                decoder: &mut $crate::Decoder<'_>,
                name: &'static str,
            ) -> Result<Self, $crate::DecodeError> {
                $crate::Canonical::from_bytes(decoder.bytes(name)?)
            }
        }
    )+};
}

/// Implements `Field` for integers, which are big-endian.
macro_rules! numbers {
    ($($kind:ty),+) => {$(
        impl Field for $kind {
            fn put(&self, encoder: &mut Encoder) {
                encoder.bytes(&self.to_be_bytes());
            }

            fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
                decoder.array(name).map(Self::from_be_bytes)
            }
        }
    )+};
}
numbers!(u8, u16, u32, u64);

/// Implements `Field` for newtypes, which encode as the value that they wrap.
macro_rules! wrappers {
    ($($kind:ty),+ $(,)?) => {$(
        impl Field for $kind {
            fn put(&self, encoder: &mut Encoder) {
                self.0.put(encoder);
            }

            fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
                Field::take(decoder, name).map(Self)
            }
        }
    )+};
}
wrappers!(
    CertificateId,
    Digest,
    HoldId,
    IdentityKey,
    KeyId,
    Minute,
    RecordId,
    RequestId,
    SelectionId,
    SessionId,
    SessionNonce,
    Signature,
    SlotMask,
    SubjectPseudonym,
    Timestamp,
);

/// Implements `Field` for types that encode as text and are parsed when decoded.
macro_rules! words {
    ($($kind:ty),+) => {$(
        impl Field for $kind {
            fn put(&self, encoder: &mut Encoder) {
                encoder.text(self.as_str());
            }

            fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
                decoder.parse(name)
            }
        }
    )+};
}
words!(Jurisdiction, Name);

/// Implements `Field` for enums whose codes start at 1, and for their `Option`s, where 0 is `None`.
macro_rules! codes {
    ($($kind:ty: $unknown:literal;)+) => {$(
        impl Field for $kind {
            fn put(&self, encoder: &mut Encoder) {
                encoder.u8(*self as u8);
            }

            fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
                let variant = <Option<$kind> as Field>::take(decoder, name)?;
                variant.ok_or(DecodeError::value(name, $unknown))
            }
        }

        impl Field for Option<$kind> {
            fn put(&self, encoder: &mut Encoder) {
                encoder.u8(self.map_or(0, |variant| variant as u8));
            }

            fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
                let code = decoder.u8(name)?;
                let variant = <$kind>::ALL.into_iter().find(|variant| *variant as u8 == code);
                if code == 0 || variant.is_some() {Ok(variant)} else {Err(DecodeError::value(name, $unknown))}
            }
        }
    )+};
}

codes! {
    AskedCategory: "unknown";
    Category: "neither phone nor ip";
    Departure: "unknown reason";
    HoldAction: "unknown action";
    PreservationPhase: "unknown";
    RefusalCode: "unknown refusal code";
    Role: "unknown role";
    TicketPriority: "unknown";
}

/// Implements `Field` for enums from an explicit list of all their variants.
macro_rules! choices {
    ($($kind:ident [$($value:ident),+]: $unknown:literal;)+) => {$(
        impl Field for $kind {
            fn put(&self, encoder: &mut Encoder) {
                encoder.u8(*self as u8);
            }

            fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
                let code = decoder.u8(name)?;
                [$(Self::$value),+]
                    .into_iter()
                    .find(|variant| *variant as u8 == code)
                    .ok_or(DecodeError::value(name, $unknown))
            }
        }
    )+};
}
choices! {
    ChangeStep[Propose, Confirm]: "unknown";
    LookAction[Confirm, TakeBack]: "neither to confirm nor to take back";
    Purpose[Identify, History, Search]: "unknown purpose";
    Verdict[Ok, Complaint]: "unknown verdict";
}

impl<const N: usize> Field for [u8; N] {
    fn put(&self, encoder: &mut Encoder) {
        encoder.bytes(self);
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        decoder.array(name)
    }
}

/// Implements `Field` for optional values, which encode as a list of zero or one items.
macro_rules! optional {
    ($($kind:ty),+) => {$(
        impl Field for Option<$kind> {
            fn put(&self, encoder: &mut Encoder) {
                encoder.list(|list| self.iter().for_each(|value| value.put(list)));
            }

            fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
                let mut values = decoder.each(name, |list| Field::take(list, name))?;
                match values.len() {
                    0 | 1 => Ok(values.pop()),
                    _ => Err(DecodeError::value(name, "more than one")),
                }
            }
        }
    )+};
}
optional!(Digest, RequestId, Timestamp, u16);

/// Implements `Field` for lists of any length, with one field for each item.
macro_rules! lists {
    ($($kind:ty),+) => {$(
        impl Field for Vec<$kind> {
            fn put(&self, encoder: &mut Encoder) {
                encoder.list(|list| self.iter().for_each(|item| item.put(list)));
            }

            fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
                decoder.each(name, |list| Field::take(list, name))
            }
        }
    )+};
}
lists!(Digest, String);

/// A set encodes in ascending order without duplicates, so that it has only one encoding.
impl<T: Field + Ord> Field for BTreeSet<T> {
    fn put(&self, encoder: &mut Encoder) {
        encoder.list(|list| self.iter().for_each(|item| item.put(list)));
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        let mut list = decoder.list(name)?;
        let mut set = Self::new();
        while !list.is_empty() {
            let item = T::take(&mut list, name)?;
            if set.last().is_some_and(|last| *last >= item) {
                return Err(DecodeError::value(name, "repeated or out of order"));
            }
            set.insert(item);
        }
        Ok(set)
    }
}

/// A missing name encodes as empty text.
impl Field for Option<Name> {
    fn put(&self, encoder: &mut Encoder) {
        encoder.text(self.as_ref().map_or("", Name::as_str));
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        let text = decoder.text(name, Name::LIMIT)?;
        let wrong = |_| DecodeError::value(name, "not a name");
        (!text.is_empty())
            .then(|| Name::try_from(text).map_err(wrong))
            .transpose()
    }
}

/// A list of record categories encodes as one byte for each category.
impl Field for Vec<Category> {
    fn put(&self, encoder: &mut Encoder) {
        let codes: Vec<u8> = self.iter().map(|category| category.code()).collect();
        encoder.bytes(&codes);
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        decoder
            .bytes(name)?
            .iter()
            .map(|code| Category::from_code(*code))
            .collect::<Option<_>>()
            .ok_or(DecodeError::value(name, "neither phone nor ip"))
    }
}

/// A byte string has no length limit here, because the enclosing message has one.
impl Field for Vec<u8> {
    fn put(&self, encoder: &mut Encoder) {
        encoder.bytes(self);
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        decoder.bytes(name).map(<[u8]>::to_vec)
    }
}

/// A string may have at most [`TEXT_BYTES`] bytes.
impl Field for String {
    fn put(&self, encoder: &mut Encoder) {
        encoder.text(self);
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        decoder.text(name, TEXT_BYTES)
    }
}

impl Field for bool {
    fn put(&self, encoder: &mut Encoder) {
        encoder.u8(u8::from(*self));
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        match decoder.u8(name)? {
            0 => Ok(false),
            1 => Ok(true),
            _ => Err(DecodeError::value(name, "neither 0 nor 1")),
        }
    }
}

/// An optional boolean encodes as 0 for `None`, 1 for false and 2 for true.
impl Field for Option<bool> {
    fn put(&self, encoder: &mut Encoder) {
        encoder.u8(self.map_or(0, |yes| 1 + u8::from(yes)));
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        match decoder.u8(name)? {
            0 => Ok(None),
            answer @ (1 | 2) => Ok(Some(answer == 2)),
            _ => Err(DecodeError::value(name, "neither 0, 1 nor 2")),
        }
    }
}

/// An IP address encodes as its 4 or 16 bytes.
impl Field for IpAddr {
    fn put(&self, encoder: &mut Encoder) {
        match self {
            Self::V4(address) => encoder.bytes(&address.octets()),
            Self::V6(address) => encoder.bytes(&address.octets()),
        };
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        let octets = decoder.bytes(name)?;
        <[u8; 4]>::try_from(octets)
            .map(Self::from)
            .or_else(|_| <[u8; 16]>::try_from(octets).map(Self::from))
            .map_err(|_| DecodeError::value(name, "neither 4 nor 16 bytes"))
    }
}

impl Field for Slot {
    fn put(&self, encoder: &mut Encoder) {
        encoder.u8(self.number());
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        Self::new(decoder.u8(name)?).map_err(|_| DecodeError::value(name, "outside 1 to 7"))
    }
}

impl Field for Quarter {
    fn put(&self, encoder: &mut Encoder) {
        encoder.u32(self.number());
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        Self::from_number(decoder.u32(name)?).ok_or(DecodeError::value(name, "out of range"))
    }
}

impl Field for EncapsulationKey {
    fn put(&self, encoder: &mut Encoder) {
        encoder.bytes(self.as_bytes());
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        Self::new(decoder.bytes(name)?)
    }
}

impl Field for DecisionSignature {
    fn put(&self, encoder: &mut Encoder) {
        match self {
            Self::Key(signature) => signature.put(encoder),
            Self::Passkey(assertion) => {
                encoder.list(|e| assertion.encode(e));
            }
        }
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        let bytes = decoder.bytes(name)?;
        // A key file's signature has exactly 64 bytes. A passkey's response contains a signature
        // and other data, so it is always longer.
        Ok(match bytes.try_into() {
            Ok(signature) => Self::Key(Signature(signature)),
            Err(_) => Self::Passkey(Box::new(Canonical::from_bytes(bytes)?)),
        })
    }
}

impl<T: Canonical> Field for Option<T> {
    fn put(&self, encoder: &mut Encoder) {
        encoder.optional(self.as_ref());
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        decoder.optional(name)
    }
}

impl<T: Field> Field for Box<T> {
    fn put(&self, encoder: &mut Encoder) {
        T::put(self, encoder);
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        T::take(decoder, name).map(Self::new)
    }
}
