//! Has a user sign a decision about a hold or a retraction, a change to the register or an erasure
//! with their own passkey. The console only forwards the signature: the desk or the vaults decide
//! whether it counts.

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{ChangeTaken, HoldCase, Nothing, ProposedChange, SignedObject};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::consent::PasskeyConsent;
use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::proposal::Change;
use bailiwick_types::{Digest, Jurisdiction, Name};
use serde::Deserialize;

use super::erasure::{self, Erasure};
use super::register::page_after;
use super::sheet::{NO_HINT, Part, Sheet};
use crate::ceremony::{PasskeyUse, SignedForm};
use crate::page_error::PageError;
use crate::pages::sign::send;
use crate::tickets::Tickets;
use crate::visit::{Fields, Visit};
use crate::words::Text;
use crate::words::decide;
use crate::words::office::{forms, holds, register};

/// The values that the console keeps between two of these pages.
#[derive(Default)]
pub(crate) struct OfficeTickets {
    to_sign: Tickets<PendingSignature>,
    /// The confirmations to show after a redirect. A link from elsewhere cannot make one appear.
    banners: Tickets<[Text; 2]>,
}

/// Something that a user can sign on these pages.
pub(super) enum SignableItem {
    Hold(Jurisdiction, SignedHoldDecision),
    Retraction(Jurisdiction, SignedHoldDecision),
    Proposal(Change, PasskeyConsent),
    /// The second person's consent to a change of the named authority.
    Confirmation(PasskeyConsent, Name),
    Erasure(Erasure),
}

struct PendingSignature {
    person: Name,
    /// The page that asked for the signature. Its row in the access table decides who may sign.
    path: String,
    unsigned: SignableItem,
}

impl SignableItem {
    fn challenge(&self) -> Digest {
        match self {
            Self::Hold(_, decision) | Self::Retraction(_, decision) => decision.challenge(),
            Self::Proposal(_, consent) | Self::Confirmation(consent, _) => consent.challenge(),
            Self::Erasure(erasure) => bailiwick_casework::erasure::challenge(&erasure.request),
        }
    }
}

/// Completes a page that describes `unsigned` with the button that signs it.
pub(super) fn ask(visit: &Visit, mut sheet: Sheet, unsigned: SignableItem) -> Response {
    if !visit.can_sign() {
        sheet.note(visit.say(forms::NO_PASSKEY));
        return sheet.show();
    }

    let console = &visit.console;
    sheet.add(Part::Sign {
        asked: console.ask_passkey(
            Some(&visit.person),
            PasskeyUse::Decide,
            &unsigned.challenge(),
        ),
        ticket: console.office.to_sign.keep(PendingSignature {
            person: visit.person.clone(),
            path: visit.path.clone(),
            unsigned,
        }),
        button: visit.say(decide::SIGN),
    });

    sheet.show()
}

/// The form with a passkey's signature.
#[derive(Deserialize)]
pub(super) struct SignatureForm {
    ticket: String,
    #[serde(flatten)]
    signed: SignedForm,
}

/// `POST ../decide`: verifies the signature, and submits what was signed.
pub(super) async fn decide(
    visit: Visit,
    Fields(form): Fields<SignatureForm>,
) -> Result<Response, PageError> {
    let console = &visit.console;
    let PendingSignature { unsigned, .. } = console
        .office
        .to_sign
        .take(&form.ticket)
        .filter(|waiting| waiting.person == visit.person && waiting.path == visit.path)
        .ok_or(PageError::Expired)?;

    let (signer, assertion) = console.assertion(PasskeyUse::Decide, &form.signed)?;
    if signer != visit.person {
        return Err(PageError::UnknownPasskey);
    }

    assertion
        .verify(&unsigned.challenge())
        .map_err(PageError::NotVerified)?;

    match unsigned {
        SignableItem::Hold(jurisdiction, decision) => {
            let path = format!(
                "/v1/preservations/{jurisdiction}/{}/decisions",
                decision.statement.hold
            );
            let signed = hex::encode(decision.by_passkey(assertion).to_bytes());
            let _: HoldCase = send(&visit, &path, &SignedObject { signed }).await?;

            Ok(redirect_with_banner(
                &visit,
                &visit.path,
                [holds::DECIDED, holds::DECIDED_HINT],
            ))
        }
        SignableItem::Retraction(jurisdiction, decision) => {
            let path = format!(
                "/v1/retractions/{jurisdiction}/{}/decisions",
                decision.statement.root
            );
            let signed = hex::encode(decision.by_passkey(assertion).to_bytes());
            let _: Nothing = send(&visit, &path, &SignedObject { signed }).await?;
            let banner = [holds::DECIDED, holds::DECIDED_HINT];
            Ok(redirect_with_banner(&visit, &visit.path, banner))
        }
        SignableItem::Proposal(change, consent) => {
            let jurisdiction = consent.jurisdiction;
            let proposed = ProposedChange {
                change: hex::encode(change.to_bytes()),
                signed: hex::encode(consent.by_passkey(assertion).to_bytes()),
            };
            let taken: ChangeTaken =
                send(&visit, &format!("/v1/changes/{jurisdiction}"), &proposed).await?;
            let next = format!("/changes/{jurisdiction}/{}", taken.change);

            Ok(redirect_with_banner(
                &visit,
                &next,
                [register::PROPOSED, register::PROPOSED_HINT],
            ))
        }
        SignableItem::Confirmation(consent, authority) => {
            let path = format!(
                "/v1/changes/{}/{}/confirmations",
                consent.jurisdiction, consent.change
            );
            let signed = hex::encode(consent.clone().by_passkey(assertion).to_bytes());
            let _: ChangeTaken = send(&visit, &path, &SignedObject { signed }).await?;
            let next = page_after(&visit, &consent, &authority).await;

            Ok(redirect_with_banner(
                &visit,
                &next,
                [register::IS_CONFIRMED, NO_HINT],
            ))
        }
        SignableItem::Erasure(unsigned) => erasure::erase(&visit, unsigned, &assertion).await,
    }
}

/// Redirects to `path`, which shows `banner` once.
pub(super) fn redirect_with_banner(visit: &Visit, path: &str, banner: [Text; 2]) -> Response {
    let ticket = visit.console.office.banners.keep(banner);
    Redirect::to(&format!("{}?done={ticket}", visit.console.address(path))).into_response()
}

/// The query parameter that [`redirect_with_banner`] adds.
#[derive(Deserialize)]
pub(super) struct BannerQuery {
    #[serde(default)]
    done: String,
}

impl BannerQuery {
    pub(super) fn banner(&self, visit: &Visit) -> Option<[&'static str; 2]> {
        let banner = visit.console.office.banners.take(&self.done)?;
        Some(banner.map(|text| visit.say(text)))
    }
}

/// Decodes canonical bytes that the service behind the console has sent in hexadecimal.
pub(super) fn decode_canonical<T: Canonical>(text: &str) -> Result<T, PageError> {
    let bytes = hex::decode(text).map_err(|_| PageError::Away)?;
    T::from_bytes(&bytes).map_err(|_| PageError::Away)
}
