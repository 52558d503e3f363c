//! The pages on which a clerk erases a user's records at the user's request, and writes the letter
//! to them.

use axum::response::Response;
use bailiwick_answer::Language;
use bailiwick_answer::heading::PlainLetter;
use bailiwick_api::desk::{AskedHoldings, ErasureReceipts, OfficeDetail, SignedErasure};
use bailiwick_casework::erasure::CASE;
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::passkey::Assertion;
use bailiwick_envelope::preservation::ErasureReceipt;
use bailiwick_types::{Category, Timestamp, account};

use super::sheet::{Form, FormInput, Link, NO_HINT, Part, Row, Sheet};
use super::signing::{self, SignableItem, decode_canonical};
use crate::page_error::PageError;
use crate::pages::case::facts::{Fact, Value, fact};
use crate::pages::desk::fields::Field;
use crate::pages::desk::letter::Editor;
use crate::pages::desk::lookup::Lookup;
use crate::pages::join_jurisdictions;
use crate::visit::{Fields, Visit};
use crate::words::office::{erasure as w, forms};

/// An erasure that a clerk is about to sign.
pub(super) struct Erasure {
    pub(super) request: SignedErasure,
    /// The language of the letter to the user.
    language: Language,
}

/// Returns the options of a field that selects a letter's language.
pub(super) fn languages() -> [(&'static str, &'static str); 3] {
    [("en", "English"), ("fr", "Français"), ("de", "Deutsch")]
}

fn show_form(visit: &Visit, typed: &FormInput) -> Response {
    let mut sheet = Sheet::new(visit, w::TITLE);
    sheet.text(visit.say(w::INTRO));
    let fields = vec![
        typed.field(visit, "account", [w::ACCOUNT, w::ACCOUNT_HINT]),
        Field {
            is_many: true,
            ..typed.choice(
                visit,
                "verified",
                [w::VERIFIED, NO_HINT],
                [("yes", visit.say(w::IS_OWNER))],
            )
        },
        typed.choice(
            visit,
            "letter_language",
            [w::LANGUAGE, NO_HINT],
            languages(),
        ),
    ];
    sheet.add(Part::Form(Form::new(
        visit,
        "/erasure",
        fields,
        forms::CONTINUE,
    )));

    sheet.show()
}

/// `GET /erasure`: shows the form.
pub(super) async fn show(visit: Visit) -> Response {
    let mut typed = FormInput::default();
    typed.set("letter_language", visit.language);
    show_form(&visit, &typed)
}

/// `POST /erasure`: shows where the account has records, and asks for the clerk's signature.
pub(super) async fn review(
    visit: Visit,
    Fields(values): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let mut typed = FormInput::new(values);
    let id = typed.check("account", w::ACCOUNT_ERROR, |text| {
        account::stored(&text).is_ok().then_some(text)
    });
    typed.check("verified", w::VERIFIED_ERROR, |text| {
        (text == "yes").then_some(())
    });

    let id = match id {
        Some(id) if typed.is_valid() => id,
        _ => return Ok(show_form(&visit, &typed)),
    };

    let office: OfficeDetail = visit.get("/v1/office?titles=false").await?;
    let now = clock::now();
    let ask = AskedHoldings {
        accounts: vec![account::marked(&id)],
        kinds: Category::ALL.to_vec(),
        from: Timestamp(0).into(),
        to: now.into(),
        reference: CASE.to_owned(),
    };
    let looked = Lookup::everywhere(&visit, &office, &ask, None)
        .await
        .places();

    // Erasing a phone number as if it were an account would erase nothing, and yet yield a letter.
    if looked.found.is_empty() && account::number_or_address(&id).is_some() {
        typed.reject("account", w::IS_NUMBER);
        return Ok(show_form(&visit, &typed));
    }

    let mut sheet = Sheet::below(&visit, w::TITLE, "/erasure");
    let mut facts = vec![fact(visit.say(w::ACCOUNT), id.as_str())];
    for (name, jurisdictions) in [
        (w::FOUND_IN, &looked.found),
        (w::EMPTY_IN, &looked.empty),
        (w::UNKNOWN_IN, &looked.unknown),
    ] {
        if !jurisdictions.is_empty() {
            facts.push(fact(visit.say(name), join_jurisdictions(jurisdictions)));
        }
    }

    sheet.add(Part::Facts(facts));
    if looked.found.is_empty() {
        sheet.note(visit.say(w::NOWHERE));
    }

    sheet.note(visit.say(w::EFFECT));
    let mut jurisdictions = [looked.found, looked.unknown].concat();
    if jurisdictions.is_empty() {
        // One jurisdiction's log still records that the request was carried out.
        jurisdictions.extend(office.jurisdictions.first());
    }

    let mut request = SignedErasure::default();
    request.account = id;
    request.jurisdictions = jurisdictions;
    request.signed_at = now.minute().0;

    let language = typed
        .text("letter_language")
        .parse()
        .unwrap_or(visit.language);

    Ok(signing::ask(
        &visit,
        sheet,
        SignableItem::Erasure(Erasure { request, language }),
    ))
}

/// Carries out a signed erasure in each of its jurisdictions. Shows the letter only if none failed.
pub(super) async fn erase(
    visit: &Visit,
    mut erasure: Erasure,
    assertion: &Assertion,
) -> Result<Response, PageError> {
    erasure.request.assertion = hex::encode(assertion.to_bytes());
    let mut done = Vec::new();
    let mut failed = Vec::new();
    let mut page_error = PageError::Away;
    for jurisdiction in &erasure.request.jurisdictions {
        match visit
            .post::<_, ErasureReceipts>(&format!("/v1/erasures/{jurisdiction}"), &erasure.request)
            .await
        {
            Ok(erased) => done.push((*jurisdiction, erased)),
            Err(error) => {
                failed.push(*jurisdiction);
                page_error = error;
            }
        }
    }

    let Some((_, first)) = done.first() else {
        return Err(page_error);
    };

    let mut sheet = Sheet::below(visit, w::TITLE, "/erasure");
    let mut rows = Vec::new();
    let mut all: Vec<ErasureReceipt> = Vec::new();
    for (jurisdiction, erased) in &done {
        let receipts: Vec<ErasureReceipt> = erased
            .receipts
            .iter()
            .map(|receipt| decode_canonical(receipt))
            .collect::<Result<_, _>>()?;
        let sum = |count: fn(&ErasureReceipt) -> u32| -> Value {
            receipts.iter().map(count).sum::<u32>().to_string().into()
        };
        rows.push(Row {
            first: Link::plain(jurisdiction),
            values: vec![
                sum(|receipt| receipt.erased),
                sum(|receipt| receipt.owed),
                sum(|receipt| receipt.held),
            ],
        });
        all.extend(receipts);
    }

    sheet.add(Part::Facts(vec![
        fact(visit.say(w::ACCOUNT), erasure.request.account.as_str()),
        Fact {
            name: visit.say(w::RECEIPTS),
            values: all
                .iter()
                .map(|receipt| receipt.digest().to_string().into())
                .collect(),
        },
    ]));

    sheet.table(
        visit,
        &[forms::JURISDICTION, w::ERASED, w::OWED, w::HELD],
        rows,
    );
    if all.iter().any(|receipt| receipt.held > 0) {
        sheet.note(visit.say(w::SECRET));
    }

    if failed.is_empty() {
        sheet.banner = Some([visit.say(w::DONE), visit.say(w::DONE_HINT)]);
        sheet.subheading(visit.say(w::LETTER));
        sheet.add(Part::Letter(draft_letter(
            &erasure,
            &first.letterhead,
            &first.signatory,
        )));
    } else {
        sheet.note(format!(
            "{} {}",
            visit.say(w::PARTLY),
            join_jurisdictions(&failed)
        ));
    }

    Ok(sheet.show())
}

/// Drafts the letter to the user. It does not depend on the receipts, so it cannot reveal a hold.
#[expect(
    deprecated,
    reason = "the gate is for authorities, and this goes to a user"
)]
fn draft_letter(erasure: &Erasure, sender: &[String], signatory: &[String]) -> Editor {
    let language = erasure.language;
    let text = PlainLetter {
        sender,
        addressee: &format!("{} {}", language.of(w::ADDRESSEE), erasure.request.account),
        written_at: clock::now(),
        references: &[],
        subject: language.of(w::SUBJECT),
        body: &[w::LETTER_ERASED, w::LETTER_KEPT, w::LETTER_RIGHTS]
            .map(|text| language.of(text).to_owned()),
        signatory,
    }
    .write(language);
    Editor::new(text, Some(language.to_string()))
}

#[cfg(test)]
mod tests {
    use bailiwick_answer::pdf::print_letter;

    use super::*;

    /// With `BAILIWICK_TESTS_LETTERS` set to a folder, this test also saves the PDFs there.
    #[test]
    fn the_letter_names_only_the_kinds_of_records_that_were_erased() {
        let sender = ["Example Messenger SAS", "1 rue Exemple, Paris"].map(str::to_owned);
        let said = [
            "the phone numbers and IP addresses that",
            "les numéros de téléphone et les adresses IP journalisés",
            "die Telefonnummern und IP-Adressen gelöscht",
        ];
        for language in Language::ALL {
            let mut request = SignedErasure::default();
            request.account = "zoë".to_owned();
            let text = draft_letter(&Erasure { request, language }, &sender, &[]).text;
            assert!(text.contains(language.of(said)), "{text}");

            let printed = print_letter(&text);
            assert!(printed.escaped.is_empty(), "{text}");
            if let Some(folder) = std::env::var_os("BAILIWICK_TESTS_LETTERS") {
                let path = std::path::Path::new(&folder).join(format!("erasure-{language}.pdf"));
                std::fs::write(path, printed.bytes).expect("a writable folder");
            }
        }
    }
}
