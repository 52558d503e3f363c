//! Asks the browser for a passkey signature, and parses the response (Web Authentication Level 3).
//! The signature is verified by `bailiwick-envelope`, with the same code that vaults and approvers
//! use.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::passkey::{Assertion, Credential};
use bailiwick_types::{Digest, Name};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use serde::{Deserialize, Serialize};

use crate::Console;
use crate::page_error::PageError;
use crate::people::{EnrolledPasskey, EnrolledPerson};
use crate::visit::{Fields, Visit};

/// Produces passkey signatures in place of a browser. Only `bailiwick dev` implements it.
pub trait Authenticator: Send + Sync {
    /// Signs `challenge` with the person's passkey. Returns `None` if there is no such passkey.
    fn assert(&self, person: &Name, purpose: PasskeyUse, challenge: &Digest) -> Option<Assertion>;
}

/// The purpose of a passkey. Each person has a separate passkey for each purpose, so a prompt for
/// the wrong one shows them that something is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PasskeyUse {
    /// Signing in to the console.
    SignIn,
    /// Signing decisions and statements.
    Decide,
}

/// The data for `templates/passkey.html`. Include that template inside a form, with this value as
/// `asked`.
pub(crate) struct PasskeyForm {
    pub(crate) challenge: String,
    pub(crate) rp_id: String,
    /// The comma-separated ids of the passkeys that may answer. If it is empty, any passkey may.
    pub(crate) credentials: String,
    pub(crate) development: bool,
}

/// The fields that `templates/passkey.html` adds to a submitted form, each in base64url.
#[derive(Deserialize, Serialize)]
pub(crate) struct SignedForm {
    pub(crate) credential: String,
    pub(crate) authenticator_data: String,
    pub(crate) client_data: String,
    pub(crate) signature: String,
}

impl SignedForm {
    /// Decodes the passkey's response, without verifying it. The caller must do that.
    pub(crate) fn assertion(&self, credential: &Credential) -> Result<Assertion, PageError> {
        let [data, client_data, signature] =
            [&self.authenticator_data, &self.client_data, &self.signature]
                .map(|field| decode_field(field));
        Assertion::of_browser(credential.clone(), data?, client_data?, &signature?)
            .map_err(PageError::NotVerified)
    }
}

/// Decodes a base64url field that the page's script has filled in.
pub(crate) fn decode_field(text: &str) -> Result<Vec<u8>, PageError> {
    BASE64_URL_SAFE_NO_PAD
        .decode(text.trim_end_matches('='))
        .map_err(|_| PageError::Malformed)
}

impl Console {
    /// Builds a passkey prompt for `person`, or for any user with a passkey for this console if
    /// `person` is `None`.
    pub(crate) fn ask_passkey(
        &self,
        person: Option<&Name>,
        purpose: PasskeyUse,
        challenge: &Digest,
    ) -> PasskeyForm {
        let people = self.people.now();
        let ids: Vec<&str> = people
            .iter()
            .filter(|enrolled| Some(&enrolled.person) == person)
            .flat_map(|enrolled| enrolled.passkeys(purpose))
            .map(|passkey| passkey.id.as_str())
            .collect();
        PasskeyForm {
            challenge: BASE64_URL_SAFE_NO_PAD.encode(challenge.0),
            rp_id: self.config.rp_id().to_owned(),
            credentials: ids.join(","),
            development: self.authenticator.is_some(),
        }
    }

    /// Returns a submitted passkey response and the name of the passkey's owner. The caller must
    /// verify the response against the challenge that it issued.
    ///
    /// # Errors
    /// [`PageError`] when the response is malformed, or the passkey is not enrolled.
    pub(crate) fn assertion(
        &self,
        purpose: PasskeyUse,
        form: &SignedForm,
    ) -> Result<(Name, Assertion), PageError> {
        let people = self.people.now();
        let (person, passkey) = find(&people, purpose, |passkey| passkey.id == form.credential)
            .ok_or(PageError::UnknownPasskey)?;

        // A development passkey sends the whole encoded assertion in the `signature` field.
        let assertion = if self.authenticator.is_some() && form.client_data.is_empty() {
            let whole = decode_field(&form.signature)?;
            let whole = Assertion::from_bytes(&whole).map_err(|_| PageError::Malformed)?;
            if *whole.credential() == passkey.credential {
                whole
            } else {
                return Err(PageError::UnknownPasskey);
            }
        } else {
            form.assertion(&passkey.credential)?
        };

        Ok((person.person.clone(), assertion))
    }
}

fn find(
    people: &[EnrolledPerson],
    purpose: PasskeyUse,
    is_wanted: impl Fn(&EnrolledPasskey) -> bool,
) -> Option<(&EnrolledPerson, &EnrolledPasskey)> {
    people.iter().find_map(|person| {
        let passkey = person
            .passkeys(purpose)
            .iter()
            .find(|candidate| is_wanted(candidate))?;
        Some((person, passkey))
    })
}

/// A request for a development passkey to sign a challenge.
#[derive(Deserialize)]
pub(crate) struct Development {
    challenge: String,
}

/// `POST /development/assertion`: signs in the place of a browser. Only consoles with an
/// [`Authenticator`] have this route.
pub(crate) async fn pretend(
    State(console): State<Arc<Console>>,
    visit: Result<Visit, Response>,
    Fields(asked): Fields<Development>,
) -> Result<Response, PageError> {
    let challenge: [u8; 32] = decode_field(&asked.challenge)?
        .try_into()
        .map_err(|_| PageError::Malformed)?;
    let challenge = Digest(challenge);

    let people = console.people.now();

    // A visitor who has not signed in is taken to be the development console's only user.
    let (person, purpose) = match &visit {
        Ok(visit) => (&visit.person, PasskeyUse::Decide),
        Err(_) => {
            let first = people.first().ok_or(PageError::UnknownPasskey)?;
            (&first.person, PasskeyUse::SignIn)
        }
    };

    let assertion = console
        .authenticator
        .as_ref()
        .and_then(|passkeys| passkeys.assert(person, purpose, &challenge))
        .ok_or(PageError::UnknownPasskey)?;
    let (_, passkey) = find(&people, purpose, |passkey| {
        passkey.credential == *assertion.credential()
    })
    .ok_or(PageError::UnknownPasskey)?;
    let form = SignedForm {
        credential: passkey.id.clone(),
        authenticator_data: String::new(),
        client_data: String::new(),
        signature: BASE64_URL_SAFE_NO_PAD.encode(assertion.to_bytes()),
    };
    Ok(Json(form).into_response())
}
