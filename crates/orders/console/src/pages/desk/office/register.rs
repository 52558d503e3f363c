//! The pages that show the jurisdictions' registers of authorities, and on which a second member of
//! the rights panel confirms a proposed change.

use axum::extract::Query;
use axum::response::Response;
use bailiwick_api::desk::{AuthorityRecord, ChangeDetail, OfChange, Pending, RegisterDetail};
use bailiwick_casework::register::file_section_with;
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::consent::{ChangeStep, PasskeyConsent};
use bailiwick_envelope::proposal::Change;
use bailiwick_policy::vocabulary::{AuthorityStatus, DataCategory, EncryptionForm};
use bailiwick_policy::{AuthorityEntry, OfficerEntry};
use bailiwick_types::{Jurisdiction, Name};
use serde::Deserialize;

use super::sheet::{Form, FormInput, NO_HINT, Part, Row, Sheet, attachment, link};
use super::signing::{self, BannerQuery, SignableItem, decode_canonical};
use crate::moments;
use crate::page_error::PageError;
use crate::pages::case::facts::{Fact, Value, fact, instant};
use crate::pages::cases::query;
use crate::pages::desk::fields::Field;
use crate::pages::jurisdiction_sentence;
use crate::visit::{PathParameters, Visit};
use crate::words::Text;
use crate::words::office::{forms, register as w};
use crate::words::{codes, queue};

/// The comment with which a downloaded entry begins.
const INSTRUCTIONS: &str = "\
# For the administrator of each organisation that runs approvers:
# 1. Check the contact, keys and seals with the authority yourself. This file is not signed.
# 2. Put the entry into your register.toml, in place of any entry of the same name. You may change `title`
#    and `encryption`, but nothing else, or your approvers will treat the authority as suspended. Release 1.1.0
#    refuses a register with `encryption`, so leave that line out until all its readers are upgraded.
# 3. When the change takes effect, run `bailiwick org admit --register register.toml`, and hand out the bundles.
#    Without bundles, copy the register to your approvers and desks. Nothing needs a restart.
# 4. The policy must admit a new authority in `reach.registered`, or list it in `reach.authorities`. Its recipient
#    needs `any_authority` in the trust file, or must list it too.

";

/// The number of authorities that the list shows for each jurisdiction.
const ROWS: u32 = 100;

/// A part of one jurisdiction's register, with all its waiting changes.
pub(super) struct Register {
    entries: Vec<(AuthorityEntry, AuthorityRecord)>,
    changes: Vec<ChangeDetail>,
    /// The authority that follows `entries`, if there is one.
    next: Option<Name>,
}

impl Register {
    /// Reads the part that has `authority`, if the register has it.
    pub(super) async fn read(
        visit: &Visit,
        jurisdiction: Jurisdiction,
        authority: Option<&Name>,
    ) -> Result<Self, PageError> {
        Self::read_page(visit, jurisdiction, authority, 1).await
    }

    /// Reads the part that has the entry which a change replaces.
    async fn of_change(visit: &Visit, change_ref: &OfChange) -> Result<Self, PageError> {
        let first = Self::read(visit, change_ref.jurisdiction, None).await?;
        let name = first.proposal(change_ref)?.entry.name;
        Self::read(visit, change_ref.jurisdiction, Some(&name)).await
    }

    async fn read_page(
        visit: &Visit,
        jurisdiction: Jurisdiction,
        from: Option<&Name>,
        limit: u32,
    ) -> Result<Self, PageError> {
        let from = from.map_or("", Name::as_str);
        let range = query(&[("from", from), ("limit", &limit.to_string())]);
        let path = format!("/v1/register/{jurisdiction}{range}");
        let detail: RegisterDetail = visit.get(&path).await?;
        let entries = detail
            .authorities
            .into_iter()
            .map(|record| Ok((decode_canonical(&record.entry)?, record)));
        Ok(Self {
            entries: entries.collect::<Result<_, PageError>>()?,
            changes: detail.changes,
            next: detail.next,
        })
    }

    fn record(&self, name: &Name) -> Option<&(AuthorityEntry, AuthorityRecord)> {
        self.entries.iter().find(|(entry, _)| entry.name == *name)
    }

    pub(super) fn entry(&self, name: &Name) -> Option<&AuthorityEntry> {
        self.record(name).map(|(entry, _)| entry)
    }

    /// Finds a change, and checks that its content has the id that a second person would sign.
    fn proposal(&self, change_ref: &OfChange) -> Result<Proposal<'_>, PageError> {
        let detail = self
            .changes
            .iter()
            .find(|change| change.id == change_ref.change)
            .ok_or(PageError::NotFound)?;
        let change: Change = decode_canonical(&detail.to_sign)?;
        if change.id() != change_ref.change {
            return Err(PageError::Away);
        }
        let Change::Authority(statement) = change else {
            return Err(PageError::NotFound);
        };

        let entry = AuthorityEntry::from_bytes(&statement.entry).map_err(|_| PageError::Away)?;
        Ok(Proposal {
            detail,
            before: self.entry(&entry.name),
            entry,
            call: statement.callback.map(|call| call.finding),
        })
    }
}

/// A change to an authority that has not taken effect.
struct Proposal<'a> {
    detail: &'a ChangeDetail,
    entry: AuthorityEntry,
    before: Option<&'a AuthorityEntry>,
    /// The proposer's notes of the call to the authority.
    call: Option<String>,
}

impl Proposal<'_> {
    fn describe(&self, visit: &Visit, sheet: &mut Sheet) {
        add_proposal(visit, sheet, &self.entry, self.before, self.call.as_deref());
    }
}

pub(super) fn status(status: AuthorityStatus) -> Text {
    match status {
        AuthorityStatus::Pending => w::PENDING,
        AuthorityStatus::Active => w::ACTIVE,
        AuthorityStatus::Suspended => w::SUSPENDED,
        AuthorityStatus::Revoked => w::REVOKED,
    }
}

pub(super) fn competence(category: DataCategory) -> Text {
    match category {
        DataCategory::Subscriber => w::SUBSCRIBER,
        DataCategory::Identification => w::IDENTIFICATION,
        DataCategory::Traffic => w::TRAFFIC,
    }
}

/// Lists every field of an entry, because people sign all of it.
fn entry_facts(visit: &Visit, entry: &AuthorityEntry) -> Vec<Fact> {
    let many = |name: Text, texts: Vec<String>| {
        let mut values: Vec<Value> = texts.into_iter().map(Value::from).collect();
        if values.is_empty() {
            values.push(visit.say(w::NOTHING).into());
        }

        Fact {
            name: visit.say(name),
            values,
        }
    };

    let officer = |officer: &OfficerEntry| {
        let [from, until] =
            [officer.valid_from, officer.valid_until].map(|at| moments::day(visit.language, at));
        format!(
            "{} ({}, {from} – {until}): {}",
            officer.name,
            visit.say(status(officer.status)),
            officer.key
        )
    };

    vec![
        fact(visit.say(w::NAME), entry.name.as_str()),
        fact(visit.say(w::FORUM), entry.forum.as_str()),
        fact(
            visit.say(w::KIND),
            codes::issuer(visit.language, entry.kind),
        ),
        many(
            w::COMPETENCES,
            entry
                .competences
                .iter()
                .map(|category| visit.say(competence(*category)).to_owned())
                .collect(),
        ),
        fact(visit.say(w::STATUS), visit.say(status(entry.status))),
        fact(visit.say(w::CONTACT), entry.callback_contact.as_str()),
        many(
            w::KEYS,
            entry.keys.iter().map(ToString::to_string).collect(),
        ),
        many(
            w::SEALS,
            entry.seals.iter().map(ToString::to_string).collect(),
        ),
        many(w::OFFICERS, entry.officers.iter().map(officer).collect()),
    ]
}

/// Describes a proposed entry, followed by the current values of the fields that it changes.
pub(super) fn add_proposal(
    visit: &Visit,
    sheet: &mut Sheet,
    entry: &AuthorityEntry,
    before: Option<&AuthorityEntry>,
    call: Option<&str>,
) {
    let mut facts = entry_facts(visit, entry);
    let texts = |fact: &Fact| -> Vec<String> {
        fact.values.iter().map(|value| value.text.clone()).collect()
    };
    let replaced: Vec<Fact> = before
        .into_iter()
        .flat_map(|before| entry_facts(visit, before))
        .zip(&facts)
        .filter(|(old, new)| texts(old) != texts(new))
        .map(|(old, _)| old)
        .collect();

    facts.extend(call.map(|call| fact(visit.say(w::CALL), call)));
    sheet.subheading(visit.say(w::PROPOSED_ENTRY));
    sheet.add(Part::Facts(facts));
    if !replaced.is_empty() {
        sheet.subheading(visit.say(w::REPLACED));
        sheet.add(Part::Facts(replaced));
    }
}

fn change_state(change: &ChangeDetail) -> Text {
    if change.confirmed_by.is_some() {
        w::CONFIRMED
    } else {
        w::UNCONFIRMED
    }
}

/// The query of the list of authorities.
#[derive(Deserialize)]
pub(super) struct ListQuery {
    /// The id at which each jurisdiction's list begins.
    #[serde(default)]
    from: String,
}

/// `GET /authorities`: lists the authorities and the waiting changes of each of the user's
/// jurisdictions.
pub(super) async fn list(
    visit: Visit,
    Query(asked): Query<ListQuery>,
) -> Result<Response, PageError> {
    let from: Option<Name> = asked
        .from
        .trim()
        .to_lowercase()
        .replace(' ', "-")
        .parse()
        .ok();

    let pending: Pending = visit.get("/v1/pending").await?;
    let mut sheet = Sheet::new(&visit, w::AUTHORITIES);
    sheet.text(visit.say(w::INTRO));

    let mut registers = Vec::new();
    for jurisdiction in pending.jurisdictions {
        let register = Register::read_page(&visit, jurisdiction, from.as_ref(), ROWS).await;
        registers.push((jurisdiction, register));
    }

    let is_cut = registers
        .iter()
        .any(|(_, register)| register.as_ref().is_ok_and(|page| page.next.is_some()));
    if is_cut || from.is_some() {
        let [label, hint] = [w::FROM, w::FROM_HINT].map(|text| visit.say(text));
        let field = Field::typed("from", label, hint, "text", asked.from);
        sheet.add(Part::Form(Form {
            method: "get",
            ..Form::new(&visit, "/authorities", vec![field], forms::CONTINUE)
        }));
    }

    for (jurisdiction, register) in registers {
        sheet.subheading(format!("{} {jurisdiction}", visit.say(forms::JURISDICTION)));
        match register {
            Ok(register) if register.entries.is_empty() && from.is_some() => {}
            Ok(register) => add_register(&visit, jurisdiction, &register, &mut sheet),
            Err(_) => sheet.note(
                jurisdiction_sentence(visit.language, &[jurisdiction], queue::missing)
                    .unwrap_or_default(),
            ),
        }
    }

    Ok(sheet.show())
}

fn add_register(visit: &Visit, jurisdiction: Jurisdiction, register: &Register, sheet: &mut Sheet) {
    let row = |(entry, _): &(AuthorityEntry, AuthorityRecord)| Row {
        first: link(
            visit,
            &format!("/authorities/{jurisdiction}/{}", entry.name),
            visit.console.authority(&entry.name),
        ),
        values: vec![
            entry.forum.as_str().into(),
            codes::issuer(visit.language, entry.kind).into(),
            visit.say(status(entry.status)).into(),
        ],
    };

    if register.entries.is_empty() {
        sheet.text(visit.say(w::NONE));
    } else {
        sheet.table(
            visit,
            &[w::AUTHORITY, w::FORUM, w::KIND, w::STATUS],
            register.entries.iter().map(row).collect(),
        );
    }

    if let Some(next) = &register.next {
        let page = format!("/authorities?from={next}");
        sheet.add(Part::Links(vec![link(visit, &page, visit.say(w::MORE))]));
    }

    let changes: Vec<Row> = register
        .changes
        .iter()
        .filter_map(|change| {
            let title = visit.console.authority(change.authority.as_ref()?);
            Some(Row {
                first: link(
                    visit,
                    &format!("/changes/{jurisdiction}/{}", change.id),
                    title,
                ),
                values: vec![
                    change.proposed_by.as_str().into(),
                    visit.say(change_state(change)).into(),
                ],
            })
        })
        .collect();
    if !changes.is_empty() {
        sheet.table(visit, &[w::CHANGES, w::PROPOSED_BY, w::STATUS], changes);
    }

    if visit.is_on_panel() {
        let text = format!("{} ({jurisdiction})", visit.say(w::ADD));
        sheet.add(Part::Links(vec![link(
            visit,
            &format!("/register/{jurisdiction}"),
            text,
        )]));
    }
}

/// Identifies an authority in a jurisdiction's register.
#[derive(Deserialize)]
pub(super) struct OfAuthority {
    jurisdiction: Jurisdiction,
    authority: Name,
}

/// The keys of a register file that are not part of the logged entry.
#[derive(Default, Deserialize)]
pub(super) struct LocalKeys {
    title: Option<String>,
    encryption: Option<String>,
}

impl LocalKeys {
    /// Returns the title and the form. The desk's own register supplies those that are not given.
    fn complete(self, register: &Register, name: &Name) -> (String, EncryptionForm) {
        let record = register.record(name).map(|(_, record)| record);
        let title = self.title.or_else(|| record?.title.clone());
        let word = self
            .encryption
            .filter(|word| !word.is_empty())
            .or_else(|| record?.encryption.clone());
        let form = word.and_then(|word| EncryptionForm::from_word(&word));
        let words: Vec<&str> = title
            .iter()
            .flat_map(|title| title.split_whitespace())
            .collect();
        (words.join(" "), form.unwrap_or(EncryptionForm::Oaep))
    }
}

fn form_name(form: EncryptionForm) -> Text {
    match form {
        EncryptionForm::Oaep => w::OAEP,
        EncryptionForm::Pkcs1 => w::PKCS1,
    }
}

fn add_download(visit: &Visit, sheet: &mut Sheet, register: &Register, name: &Name) {
    sheet.subheading(visit.say(w::FILES));
    sheet.note(visit.say(w::FILES_HINT));
    let steps = w::REMAINING.map(|[who, step]| fact(visit.say(who), visit.say(step)));
    sheet.add(Part::Facts(steps.into()));

    let (title, form) = LocalKeys::default().complete(register, name);
    let mut typed = FormInput::default();
    typed.set("title", title);
    typed.set("encryption", form);

    let forms = EncryptionForm::ALL
        .iter()
        .map(|form| (form, visit.say(form_name(*form))));
    let fields = vec![
        typed.field(visit, "title", [w::DISPLAY_NAME, NO_HINT]),
        typed.choice(
            visit,
            "encryption",
            [w::ENCRYPTION, w::ENCRYPTION_HINT],
            forms,
        ),
    ];

    let path = format!("{}/entry.toml", visit.path);
    sheet.add(Part::Form(Form {
        method: "get",
        ..Form::new(visit, &path, fields, w::DOWNLOAD)
    }));
}

/// `GET /authorities/{jurisdiction}/{authority}`: shows an authority's entry.
pub(super) async fn show(
    visit: Visit,
    PathParameters(authority_ref): PathParameters<OfAuthority>,
    Query(done): Query<BannerQuery>,
) -> Result<Response, PageError> {
    let register = Register::read(
        &visit,
        authority_ref.jurisdiction,
        Some(&authority_ref.authority),
    )
    .await?;
    let (entry, record) = register
        .record(&authority_ref.authority)
        .ok_or(PageError::NotFound)?;
    let mut sheet = Sheet::below(&visit, w::AUTHORITY, "/authorities");
    sheet.heading = visit.console.authority(&entry.name);
    sheet.banner = done.banner(&visit);

    let mut facts = entry_facts(&visit, entry);
    facts.extend(
        record
            .call_back
            .as_deref()
            .map(|call| fact(visit.say(w::CALL), call)),
    );

    let (_, form) = LocalKeys::default().complete(&register, &entry.name);
    facts.extend([
        fact(visit.say(w::ENCRYPTION), visit.say(form_name(form))),
        fact(visit.say(w::PROPOSED_BY), record.proposed_by.as_str()),
        fact(visit.say(w::CONFIRMED_BY), record.confirmed_by.as_str()),
        fact(visit.say(w::SINCE), instant(visit.language, record.since.0)),
    ]);
    sheet.add(Part::Facts(facts));

    if visit.is_on_panel() {
        let form = format!(
            "/register/{}?authority={}",
            authority_ref.jurisdiction, entry.name
        );
        sheet.add(Part::Links(vec![link(&visit, &form, visit.say(w::CHANGE))]));
    }

    add_download(&visit, &mut sheet, &register, &entry.name);
    Ok(sheet.show())
}

/// `GET /changes/{jurisdiction}/{change}`: shows a change that has not taken effect.
pub(super) async fn show_change(
    visit: Visit,
    PathParameters(change_ref): PathParameters<OfChange>,
    Query(done): Query<BannerQuery>,
) -> Result<Response, PageError> {
    let register = Register::of_change(&visit, &change_ref).await?;
    let proposal = register.proposal(&change_ref)?;
    let detail = proposal.detail;
    let mut sheet = Sheet::below(&visit, w::A_CHANGE, "/authorities");
    sheet.heading = format!(
        "{}: {}",
        visit.say(w::A_CHANGE),
        visit.console.authority(&proposal.entry.name)
    );

    sheet.banner = done.banner(&visit);
    let is_confirmed = detail.confirmed_by.is_some();
    sheet.add(Part::State {
        colour: if is_confirmed { "yes" } else { "open" },
        name: visit.say(change_state(detail)),
        meaning: "",
    });

    let mut facts = vec![
        fact(
            visit.say(forms::JURISDICTION),
            change_ref.jurisdiction.as_str(),
        ),
        fact(visit.say(w::PROPOSED_BY), detail.proposed_by.as_str()),
    ];
    facts.extend(
        detail
            .confirmed_by
            .iter()
            .map(|name| fact(visit.say(w::CONFIRMED_BY), name.as_str())),
    );

    let due = if is_confirmed {
        w::TAKES_EFFECT
    } else {
        w::LAPSES
    };
    facts.push(fact(visit.say(due), instant(visit.language, detail.due.0)));
    sheet.add(Part::Facts(facts));
    proposal.describe(&visit, &mut sheet);

    if is_confirmed {
        add_download(&visit, &mut sheet, &register, &proposal.entry.name);
    } else if detail.proposed_by == visit.person {
        sheet.note(visit.say(w::OWN_PROPOSAL));
    } else if visit.is_on_panel() {
        sheet.add(Part::Form(Form::new(
            &visit,
            &format!("{}/review", visit.path),
            Vec::new(),
            w::CONFIRM,
        )));
    }

    Ok(sheet.show())
}

/// `POST /changes/{jurisdiction}/{change}/review`: asks a second person to sign a change.
pub(super) async fn review(
    visit: Visit,
    PathParameters(change_ref): PathParameters<OfChange>,
) -> Result<Response, PageError> {
    let register = Register::of_change(&visit, &change_ref).await?;
    let proposal = register.proposal(&change_ref)?;
    if proposal.detail.proposed_by == visit.person {
        return Ok(signing::redirect_with_banner(
            &visit,
            &visit.path,
            [w::OWN_PROPOSAL, NO_HINT],
        ));
    }

    let mut sheet = Sheet::below(&visit, w::CONFIRM, &visit.path);
    sheet.note(visit.say(w::CONFIRM_EFFECT));
    sheet.add(Part::Facts(vec![fact(
        visit.say(forms::JURISDICTION),
        change_ref.jurisdiction.as_str(),
    )]));
    proposal.describe(&visit, &mut sheet);

    let consent = PasskeyConsent::unsigned(
        change_ref.jurisdiction,
        change_ref.change,
        ChangeStep::Confirm,
        clock::now(),
    );

    Ok(signing::ask(
        &visit,
        sheet,
        SignableItem::Confirmation(consent, proposal.entry.name),
    ))
}

fn section(register: &Register, entry: &AuthorityEntry, keys: LocalKeys) -> Response {
    let (title, form) = keys.complete(register, &entry.name);
    attachment(
        &format!("{}.toml", entry.name),
        "application/toml",
        format!("{INSTRUCTIONS}{}", file_section_with(entry, &title, form)).into_bytes(),
    )
}

/// `GET /authorities/{jurisdiction}/{authority}/entry.toml`: downloads an entry as a section of a
/// register file.
pub(super) async fn download(
    visit: Visit,
    PathParameters(authority_ref): PathParameters<OfAuthority>,
    Query(keys): Query<LocalKeys>,
) -> Result<Response, PageError> {
    let register = Register::read(
        &visit,
        authority_ref.jurisdiction,
        Some(&authority_ref.authority),
    )
    .await?;
    register
        .entry(&authority_ref.authority)
        .map(|entry| section(&register, entry, keys))
        .ok_or(PageError::NotFound)
}

/// `GET /changes/{jurisdiction}/{change}/entry.toml`: downloads the entry of a change that two
/// people have signed.
pub(super) async fn download_change(
    visit: Visit,
    PathParameters(change_ref): PathParameters<OfChange>,
    Query(keys): Query<LocalKeys>,
) -> Result<Response, PageError> {
    let register = Register::of_change(&visit, &change_ref).await?;
    let proposal = register.proposal(&change_ref)?;
    proposal
        .detail
        .confirmed_by
        .as_ref()
        .map(|_| section(&register, &proposal.entry, keys))
        .ok_or(PageError::NotFound)
}

/// Returns the page that shows the outcome of a confirmed change. A restriction takes effect at
/// once, and then only the authority has a page.
pub(super) async fn page_after(
    visit: &Visit,
    consent: &PasskeyConsent,
    authority: &Name,
) -> String {
    let jurisdiction = consent.jurisdiction;
    match Register::read(visit, jurisdiction, None).await {
        Ok(register)
            if register
                .changes
                .iter()
                .all(|change| change.id != consent.change) =>
        {
            format!("/authorities/{jurisdiction}/{authority}")
        }
        _ => format!("/changes/{jurisdiction}/{}", consent.change),
    }
}
