//! The earlier names of renamed methods, for programs that were written against a release.

use bailiwick_envelope::record::Plaintext;
use bailiwick_envelope::resupply::Resupply;
use rand_core::CryptoRng;

use crate::{DecapsulationKey, HoldKey, Identifier, ResuppliedKeys, ResupplyRefusal};

impl Identifier {
    #[doc(hidden)]
    #[deprecated(note = "use `from_plaintext`")]
    pub fn of(plaintext: &Plaintext) -> Self {
        Self::from_plaintext(plaintext)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `parse`")]
    pub fn named(text: &str) -> Option<Self> {
        Self::parse(text)
    }
}

impl HoldKey {
    #[doc(hidden)]
    #[deprecated(note = "use `generate`")]
    pub fn draw(rng: &mut impl CryptoRng) -> Self {
        Self::generate(rng)
    }
}

impl<'a> ResuppliedKeys<'a> {
    #[doc(hidden)]
    #[deprecated(note = "use `add_message`")]
    pub fn take(
        &mut self,
        message: &Resupply,
        key: &DecapsulationKey,
    ) -> Result<(), ResupplyRefusal> {
        self.add_message(message, key)
    }
}
