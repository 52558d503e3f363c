//! The pages on which an invited person creates two passkeys: one to sign in, and one to sign
//! decisions. A person who signs nothing, like many clerks, creates only the first. So does a
//! reviewer who already has a signing passkey, unless the invitation asks for another.
//!
//! Each passkey makes a trial signature, so that a missing PIN is not first discovered in an
//! emergency. The last page shows the text to send to the trust file's owner. Decisions signed with
//! the new passkey count only once the trust file lists it.

use std::sync::Arc;

use askama::Template;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use bailiwick_answer::Language;
use bailiwick_envelope::passkey::{AssertionError, Credential};
use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Name};
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine as _};
use serde::Deserialize;

use super::{Shell, page};
use crate::attestation::public_key;
use crate::ceremony::{PasskeyForm, PasskeyUse, SignedForm, decode_field};
use crate::page_error::PageError;
use crate::people::{EnrolledPasskey, EnrolledPerson};
use crate::visit::{Fields, language};
use crate::words::enrolment::EnrolmentError;
use crate::words::{self, enrol};
use crate::{Console, Serves};

/// The maximum length of a credential id, in bytes (Web Authentication Level 3, section 5.8.3).
const ID_BYTES: usize = 1023;

/// The state of a person's unfinished registration of passkeys at the console.
pub(crate) struct Enrolment {
    code: String,
    person: Name,
    /// Whether the person also creates a passkey for decisions.
    decides: bool,
    /// The sign-in passkey, once its trial signature has succeeded.
    sign_in: Option<EnrolledPasskey>,
    step: Step,
}

enum Step {
    /// The person must create a passkey.
    Make,
    /// The new passkey must make a trial signature of `challenge`.
    Try {
        passkey: EnrolledPasskey,
        challenge: Digest,
    },
}

#[derive(Template)]
#[template(path = "enrol.html")]
struct EnrolPage {
    shell: Shell,
    problem: Option<&'static str>,
    text: &'static str,
    is_first: bool,
    ticket: String,
    make: Option<CreationOptions>,
    asked: Option<PasskeyForm>,
    button: &'static str,
    made: Option<EnrolmentCommand>,
    /// Whether the enrolment is complete, so that the person can sign in.
    is_done: bool,
}

/// The options with which the browser creates a passkey.
struct CreationOptions {
    challenge: String,
    rp_id: String,
    user: String,
    name: String,
    /// The `residentKey` option: whether the authenticator must store the passkey so that it can be
    /// found without its id.
    resident: &'static str,
    /// The hint for the preferred kind of authenticator.
    hint: &'static str,
}

/// The `review enrol` command for a new passkey and its check digits, which the person passes to
/// the trust file's owner.
#[derive(Clone)]
pub(crate) struct EnrolmentCommand {
    command: String,
    digits: String,
}

/// Builds an enrolment page that contains only `text`.
fn empty(console: &Console, language: Language, text: &'static str) -> EnrolPage {
    let mut shell = Shell::outside(&console.site, language, language.of(enrol::TITLE));
    shell.back = "/enrol".to_owned();
    EnrolPage {
        shell,
        problem: None,
        text,
        is_first: false,
        ticket: String::new(),
        make: None,
        asked: None,
        button: language.of(enrol::TRY_IT),
        made: None,
        is_done: false,
    }
}

fn first_page(console: &Console, language: Language, problem: Option<&'static str>) -> Response {
    page(&EnrolPage {
        is_first: true,
        problem,
        ..empty(console, language, language.of(enrol::BEGIN_ONE))
    })
}

/// `GET /enrol`: asks for the invitation code.
pub(crate) async fn show(State(console): State<Arc<Console>>, headers: HeaderMap) -> Response {
    first_page(&console, language(&headers), None)
}

/// The form with an invitation's code.
#[derive(Deserialize)]
pub(crate) struct Code {
    code: String,
}

/// `POST /enrol`: checks the invitation code, and starts the creation of the first passkey.
/// Attempts are not limited, because a code is too long to guess, and a stranger could use a limit
/// up.
pub(crate) async fn begin(
    State(console): State<Arc<Console>>,
    headers: HeaderMap,
    Fields(form): Fields<Code>,
) -> Result<Response, PageError> {
    let language = language(&headers);
    let Some(invited) = console.people.invitation(&form.code) else {
        let problem = language.of(enrol::UNKNOWN_CODE);
        return Ok(first_page(&console, language, Some(problem)));
    };

    let can_sign = console
        .people
        .now()
        .iter()
        .any(|enrolled| enrolled.person == invited.person && !enrolled.decide.is_empty());
    let enrolment = Enrolment {
        code: form.code,
        person: invited.person,
        decides: invited.signs || (console.config.serves == Serves::Approver && !can_sign),
        sign_in: None,
        step: Step::Make,
    };
    Ok(next_page(&console, language, enrolment, None))
}

/// Renders the page for an enrolment's current step.
fn next_page(
    console: &Console,
    language: Language,
    enrolment: Enrolment,
    problem: Option<&'static str>,
) -> Response {
    let is_second = enrolment.sign_in.is_some();
    let [make, attempt] = match enrolment.decides {
        false => enrol::ONLY,
        true if is_second => enrol::SECOND,
        true => enrol::FIRST,
    }
    .map(|text| language.of(text));

    let shown = match &enrolment.step {
        Step::Make => EnrolPage {
            make: Some(console.creation_options(&enrolment.person, is_second)),
            ..empty(console, language, make)
        },
        Step::Try { passkey, challenge } => EnrolPage {
            asked: Some(PasskeyForm {
                credentials: passkey.id.clone(),
                development: false,
                ..console.ask_passkey(None, PasskeyUse::SignIn, challenge)
            }),
            ..empty(console, language, attempt)
        },
    };

    page(&EnrolPage {
        problem,
        ticket: console.enrolments.keep(enrolment),
        ..shown
    })
}

impl Console {
    fn creation_options(&self, person: &Name, is_second: bool) -> CreationOptions {
        // An authenticator keeps one passkey per user id and site. Each signing passkey gets a new
        // user id, so that it replaces neither the sign-in passkey nor one that a trust file lists.
        let (purpose, resident, hint) = if is_second {
            ("decide", "discouraged", "security-key")
        } else {
            ("sign in", "required", "client-device")
        };

        let user = if is_second {
            Digest(bailiwick_random::bytes())
        } else {
            sha256(format!("{purpose} {person}").as_bytes())
        };

        CreationOptions {
            // The challenge for creating a passkey is never verified. Only the test signature that
            // the new passkey makes afterwards is.
            challenge: BASE64_URL_SAFE_NO_PAD.encode(bailiwick_random::bytes::<32>()),
            rp_id: self.config.rp_id().to_owned(),
            user: BASE64_URL_SAFE_NO_PAD.encode(user.0),
            name: format!("{person} ({purpose})"),
            resident,
            hint,
        }
    }
}

/// The form in which the browser reports a new passkey.
#[derive(Deserialize)]
pub(crate) struct NewPasskey {
    ticket: String,
    credential: String,
    /// The result of `getPublicKey()`, or empty if there is none.
    public_key: String,
    /// The `attestationObject`, which also contains the key.
    #[serde(default)]
    attestation: String,
}

/// `POST /enrol/made`: receives a new passkey, and asks for its trial signature.
pub(crate) async fn receive_passkey(
    State(console): State<Arc<Console>>,
    headers: HeaderMap,
    Fields(form): Fields<NewPasskey>,
) -> Result<Response, PageError> {
    let enrolment = console
        .enrolments
        .take(&form.ticket)
        .ok_or(PageError::Expired)?;
    if decode_field(&form.credential)?.len() > ID_BYTES {
        return Err(PageError::Malformed);
    }

    let language = language(&headers);
    let key = match public_key(
        &decode_field(&form.public_key)?,
        &decode_field(&form.attestation)?,
    ) {
        Ok(key) => key,
        Err(failed) => {
            let enrolment = Enrolment {
                step: Step::Make,
                ..enrolment
            };
            let problem = Some(failed.text(language));
            return Ok(next_page(&console, language, enrolment, problem));
        }
    };

    let rp_id = console.config.rp_id();
    let origin = &console.config.origin;
    let credential = Credential::new(rp_id, origin, key).map_err(|_| PageError::Malformed)?;
    let enrolment = Enrolment {
        step: Step::Try {
            passkey: EnrolledPasskey {
                id: form.credential,
                credential,
            },
            challenge: Digest(bailiwick_random::bytes()),
        },
        ..enrolment
    };
    Ok(next_page(&console, language, enrolment, None))
}

/// The form with a new passkey's test signature, and the token that identifies the unfinished
/// enrolment.
#[derive(Deserialize)]
pub(crate) struct TrialForm {
    ticket: String,
    #[serde(flatten)]
    signed: SignedForm,
}

/// `POST /enrol/tried`: verifies the trial signature, then asks for the next passkey or completes
/// the enrolment.
pub(crate) async fn verify_trial(
    State(console): State<Arc<Console>>,
    headers: HeaderMap,
    Fields(form): Fields<TrialForm>,
) -> Result<Response, PageError> {
    let language = language(&headers);
    if let Some(made) = console.enrolled.get(&form.ticket) {
        return Ok(last_page(&console, language, made));
    }

    let mut enrolment = console
        .enrolments
        .take(&form.ticket)
        .ok_or(PageError::Expired)?;
    let Step::Try { passkey, challenge } = std::mem::replace(&mut enrolment.step, Step::Make)
    else {
        return Err(PageError::Expired);
    };
    if let Some(error) = trial_error(&passkey, &form.signed, &challenge)? {
        // Let the person create another passkey.
        let problem = EnrolmentError::from(error).text(language);
        return Ok(next_page(&console, language, enrolment, Some(problem)));
    }

    let (sign_in, decide) = match enrolment.sign_in {
        Some(sign_in) => (sign_in, Some(passkey)),
        None if enrolment.decides => {
            enrolment.sign_in = Some(passkey);
            return Ok(next_page(&console, language, enrolment, None));
        }
        None => (passkey, None),
    };

    let person = enrolment.person;
    let made = decide
        .as_ref()
        .map(|passkey| console.enrolment_command(&person, passkey));
    let enrolled = EnrolledPerson {
        person,
        sign_in: vec![sign_in],
        decide: decide.into_iter().collect(),
    };
    if let Err(error) = console.people.enrol(&enrolment.code, &enrolled) {
        let error = format!("{error:#}");
        tracing::error!(error, "nobody was enrolled");
        return Err(PageError::Expired);
    }

    console.enrolled.keep_as(form.ticket, made.clone());
    Ok(last_page(&console, language, made))
}

/// Renders the result of an enrolment. `made` is for a new passkey that signs decisions.
fn last_page(console: &Console, language: Language, made: Option<EnrolmentCommand>) -> Response {
    let text = if made.is_some() {
        language.of(enrol::MADE)
    } else {
        language.of(enrol::MADE_ONE)
    };

    page(&EnrolPage {
        made,
        is_done: true,
        ..empty(console, language, text)
    })
}

/// Returns the reason why the trial signature of a new passkey is invalid, if it is.
fn trial_error(
    passkey: &EnrolledPasskey,
    form: &SignedForm,
    challenge: &Digest,
) -> Result<Option<AssertionError>, PageError> {
    match form.assertion(&passkey.credential) {
        Ok(assertion) => Ok(assertion.verify(challenge).err()),
        Err(PageError::NotVerified(error)) => Ok(Some(error)),
        Err(page_error) => Err(page_error),
    }
}

impl Console {
    fn enrolment_command(&self, person: &Name, passkey: &EnrolledPasskey) -> EnrolmentCommand {
        let origin = &self.config.origin;
        let key = BASE64_STANDARD.encode(passkey.credential.key().to_spki());
        EnrolmentCommand {
            command: format!(
                "bailiwick review enrol --person {person} --origin {origin} --key {key}"
            ),
            digits: passkey.credential.digits_to_compare(),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use crate::invite;
    use crate::testing::{Page, World, answer, challenge, name, signed};

    /// The public key of the tests' passkey, in the encoding that a browser sends.
    const KEY: &str = "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEHPJ_JdpZEgikI5wuMk8QT1hVJUeaKe3u3YMPSOd66uVZ5LfabAEG4gbOOQyTq5ihWl7\
                       DiH5X8Mwr7OgDuSDEIw";
    const TICKET: &str = r#"name="ticket" value"#;

    /// Creates the passkey that a page asks for, and submits its trial signature.
    async fn make(world: &World, page: &Page, id: &str, flags: u8) -> Page {
        let ticket = page.value(TICKET);
        let fields = [
            ("ticket", ticket.as_str()),
            ("credential", id),
            ("public_key", KEY),
        ];
        let page = world.post("/enrol/made", &fields, "").await;
        assert_eq!(page.status, 200, "{}", page.text);
        let mut given = answer(challenge(&page));
        given.flags = flags;
        let ticket = page.value(TICKET);
        let form = signed(id, given);
        let result = world.sign("/enrol/tried", &ticket, &form, "").await;

        // Only the last page can be reloaded.
        let reloaded = world.sign("/enrol/tried", &ticket, &form, "").await;
        let is_last = !result.text.contains("data-resident");
        assert_eq!(reloaded.text == result.text, is_last, "{}", reloaded.text);
        result
    }

    #[tokio::test]
    async fn an_invited_person_makes_two_passkeys() {
        let world = World::new();
        let code = invite(world.data(), &name("ben"), false).expect("a code");
        let page = world.post("/enrol", &[("code", &code)], "").await;
        assert!(
            page.text.contains(r#"data-resident="required""#),
            "{}",
            page.text
        );

        // With an authenticator that has no PIN, the same step is repeated.
        let page = make(&world, &page, "Zmlyc3Q", 0x01).await;
        assert!(
            page.text.contains(r#"data-resident="required""#),
            "{}",
            page.text
        );

        let page = make(&world, &page, "Zmlyc3Q", 0x05).await;
        assert!(
            page.text.contains(r#"data-resident="discouraged""#),
            "{}",
            page.text
        );

        let page = make(&world, &page, "c2Vjb25k", 0x05).await;
        let command =
            "bailiwick review enrol --person ben --origin https://decide.example.org --key MFkw";
        assert!(page.text.contains(command), "{}", page.text);

        let people = world.console.people.now();
        let ben = people
            .iter()
            .find(|enrolled| enrolled.person == name("ben"))
            .expect("enrolled");
        assert_eq!(
            (ben.sign_in[0].id.as_str(), ben.decide[0].id.as_str()),
            ("Zmlyc3Q", "c2Vjb25k")
        );

        let page = world.post("/enrol", &[("code", &code)], "").await;
        assert!(
            page.text.contains("This code does not work."),
            "{}",
            page.text
        );
    }

    #[tokio::test]
    async fn a_further_device_leaves_the_signing_passkey_alone() {
        let world = World::new();
        let ben = name("ben");
        let mut users = Vec::new();
        for (signs, sign_in, decide) in [
            (false, "b25l", Some("Zmlyc3Q")),
            (false, "dHdv", None),
            (true, "dGhyZWU", Some("c2Vjb25k")),
        ] {
            let code = invite(world.data(), &ben, signs).expect("a code");
            let page = world.post("/enrol", &[("code", &code)], "").await;
            let mut page = make(&world, &page, sign_in, 0x05).await;
            if let Some(id) = decide {
                users.push(page.value("data-user"));
                page = make(&world, &page, id, 0x05).await;
            }

            assert!(!page.text.contains("data-resident"), "{}", page.text);
            assert_eq!(page.text.contains("review enrol"), decide.is_some());
        }

        assert_ne!(users[0], users[1], "a phone would replace the first one");
        let people = world.console.people.now();
        let enrolled = people.iter().find(|enrolled| enrolled.person == ben);
        let enrolled = enrolled.expect("enrolled");
        assert_eq!((enrolled.sign_in.len(), enrolled.decide.len()), (3, 2));
    }

    #[tokio::test]
    async fn a_failed_enrolment_gives_its_own_reason() {
        let world = World::new();
        let code = invite(world.data(), &name("ben"), false).expect("a code");
        let mut page = world.post("/enrol", &[("code", &code)], "").await;
        for (flags, reason) in [(0x01, "Set a PIN"), (0x04, "confirm"), (0x15, "form that")] {
            page = make(&world, &page, "Zmlyc3Q", flags).await;
            assert!(page.text.contains(reason), "{}", page.text);
        }

        for (key, reason) in [("", "did not hand over"), ("AAAA", "type of key")] {
            let ticket = page.value(TICKET);
            let fields = [
                ("ticket", ticket.as_str()),
                ("credential", "Zmlyc3Q"),
                ("public_key", key),
            ];
            page = world.post("/enrol/made", &fields, "").await;
            assert!(page.text.contains(reason), "{}", page.text);
        }
    }

    #[tokio::test]
    async fn user_who_does_not_sign_enrols_one_passkey() {
        let world = World::at(&Arc::default());
        let code = invite(world.data(), &name("mila"), false).expect("a code");
        let page = world.post("/enrol", &[("code", &code)], "").await;
        assert!(page.text.contains("Step 1 of 2"), "{}", page.text);

        let page = make(&world, &page, "bWlsYQ", 0x05).await;
        let is_done = page.text.contains("You can sign in now.");

        // A sign-in passkey needs no entry in a trust file.
        let is_all = !page.text.contains("review enrol");
        assert!(is_done && is_all, "{}", page.text);

        let people = world.console.people.now();
        let mila = people
            .iter()
            .find(|enrolled| enrolled.person == name("mila"))
            .expect("enrolled");
        assert_eq!((mila.sign_in.len(), mila.decide.len()), (1, 0));

        // A person who signs statements or sits on the rights panel creates both passkeys.
        let code = invite(world.data(), &name("iris"), true).expect("a code");
        let page = world.post("/enrol", &[("code", &code)], "").await;
        let page = make(&world, &page, "aXJpcw", 0x05).await;
        assert!(page.text.contains("Step 3 of 4"), "{}", page.text);

        let page = make(&world, &page, "ZGVjaWRlcw", 0x05).await;
        let command = "bailiwick review enrol --person iris";
        assert!(page.text.contains(command), "{}", page.text);
    }
}
