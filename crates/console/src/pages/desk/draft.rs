//! An order between its file and its request: what was read, and what somebody has typed since.

use std::sync::Arc;

use bailiwick_api::desk::{ArrivalDetail, OfRequest, OrderPackage, RecordPlaces};
use bailiwick_envelope::order::{FILES_BYTES, attachments_digest};
use bailiwick_envelope::sha256;
use bailiwick_intake::{Aim, Draft, Input, Missing, ReadError, Received, input};
use bailiwick_policy::vocabulary::Priority;
use bailiwick_policy::{Order, OrderRefusal};
use bailiwick_types::{Digest, Jurisdiction, Name};

use super::lists::Lists;
use super::preservation;

/// The field that says whether an authority asks for a disclosure or a preservation. It is no part of an order.
pub(super) const AIM: &str = "aim";
/// Its value for a preservation.
pub(super) const PRESERVE: &str = "preserve";

/// More than sealing a file for the members adds to it.
const SEALING_BYTES: usize = 2048;
/// Longest value that is kept of a file for people to look at; its documents are not kept at all.
const VALUE: usize = 200;

/// An order that somebody is entering.
#[derive(Clone, Default)]
pub(crate) struct OrderDraft {
    pub(super) source: Arc<Source>,
    /// The case in the desk's inbox.
    pub(super) arrival: Option<ArrivalDetail>,
    /// What there is to choose from.
    pub(super) lists: Arc<Lists>,
    /// SHA-256 of each file of the arrival.
    pub(super) dropped: Vec<Digest>,
    /// The files on which members can verify a seal.
    pub(super) small: Arc<Vec<Vec<u8>>>,
    /// Why a message is typed in like a paper.
    pub(super) fault: Option<String>,
    /// SHA-256 of each file that goes with the order, in the order in which it lists them.
    pub(super) files: Vec<Digest>,
    /// What was typed, by the names of the fields.
    pub(super) typed: Vec<(String, String)>,
    /// The request in whose place it is entered, with that one's generation.
    pub(super) replaces: Option<Replaced>,
    /// Where the accounts have records, once somebody has looked.
    pub(super) places: Option<RecordPlaces>,
    /// What searches have found by its phone numbers and IP addresses, and where: the text of each file.
    pub(super) found: Arc<Vec<(Jurisdiction, String)>>,
}

/// A request that a later one replaces.
#[derive(Clone)]
pub(super) struct Replaced {
    pub(super) of: OfRequest,
    pub(super) generation: u32,
    pub(super) reference: String,
}

/// What the files were.
#[derive(Default)]
pub(super) enum Source {
    /// An order on paper, or another file that no program reads: everything is typed.
    #[default]
    Paper,
    /// An order in our own form, most often signed by its officer.
    Own(OrderPackage),
    /// A message or form of an authority.
    Received(Box<Received>),
}

impl Source {
    /// What was read, without what nobody needs any more.
    pub(super) fn of(mut received: Received) -> Self {
        for document in &mut received.documents {
            document.contents = Vec::new();
        }
        for said in received.said.iter_mut().chain(&mut received.unread) {
            if let Some((end, _)) = said.value.char_indices().nth(VALUE) {
                said.value.truncate(end);
            }
        }
        Self::Received(Box::new(received))
    }
}

/// Where an order stands.
pub(super) struct DraftStatus {
    /// What the files state of our own order; absent where they are one.
    pub(super) stated: Option<Draft>,
    /// The same with what was typed.
    pub(super) filled: Draft,
    /// Fields that were typed wrongly, and why.
    pub(super) wrong: Vec<(String, String)>,
    /// The order with its JSON; `None` as long as something is missing.
    pub(super) order: Option<Result<(Order, String), OrderRefusal>>,
}

impl DraftStatus {
    fn whole(&self) -> Option<&Order> {
        self.order.as_ref()?.as_ref().ok().map(|(order, _)| order)
    }

    /// The state that issued the order, if it is known.
    pub(super) fn forum(&self) -> Option<Jurisdiction> {
        self.whole()
            .map(|order| order.forum)
            .or_else(|| self.filled.value("forum")?.parse().ok())
    }

    pub(super) fn instrument(&self) -> Option<Name> {
        self.whole()
            .map(|order| order.instrument.clone())
            .or_else(|| self.filled.value("instrument")?.parse().ok())
    }

    pub(super) fn is_emergency(&self) -> bool {
        self.whole()
            .is_some_and(|order| order.priority == Priority::Emergency)
            || self.filled.value("priority") == Some(Priority::Emergency.as_str())
    }
}

impl OrderDraft {
    /// An order that a person types in from these files.
    pub(super) fn of_paper(files: &[Vec<u8>]) -> Self {
        let digests: Vec<Digest> = files.iter().map(|file| sha256(file)).collect();
        let mut room = FILES_BYTES;
        let fits = |file: &&Vec<u8>| {
            let left = room.checked_sub(file.len() + SEALING_BYTES);
            room = left.unwrap_or(room);
            left.is_some()
        };
        Self {
            small: Arc::new(files.iter().filter(fits).cloned().collect()),
            dropped: digests.clone(),
            files: digests,
            ..Self::default()
        }
    }

    /// The same, of a message that could not be read.
    pub(super) fn unreadable(files: &[Vec<u8>], error: &ReadError) -> Self {
        Self {
            fault: Some(error.to_string()),
            ..Self::of_paper(files)
        }
    }

    /// Our own order as far as it is known.
    pub(super) fn stand(&self) -> DraftStatus {
        self.stand_with(&self.lists)
    }

    /// The same with other lists than its own.
    pub(super) fn stand_with(&self, lists: &Lists) -> DraftStatus {
        let stated = match &*self.source {
            Source::Own(package) => {
                let text = package.order.clone();
                let order = Order::parse(&text).map(|order| (order, text));
                return DraftStatus {
                    stated: None,
                    filled: Draft::default(),
                    wrong: Vec::new(),
                    order: Some(order),
                };
            }
            // An order of ours has one part; the first one is entered here.
            Source::Received(received) => received.draft(0, &self.files).unwrap_or_default(),
            Source::Paper => self.scan_only(),
        };
        let (typed, wrong) = self.typed();
        let filled = lists.complete(stated.clone().with(&typed));
        let is_whole = filled.missing().is_empty() && wrong.is_empty() && !self.is_preservation();
        DraftStatus {
            order: is_whole.then(|| filled.order()),
            stated: Some(stated),
            filled,
            wrong,
        }
    }

    /// Of a paper only its scan is known.
    fn scan_only(&self) -> Draft {
        let mut draft = Draft::default();
        if !self.files.is_empty() {
            let documents = attachments_digest(&self.files).to_string();
            draft
                .set("documents", &documents)
                .expect("an order takes a digest");
        }
        draft
    }

    /// What was typed into the form, and which of it is wrong.
    fn typed(&self) -> (Draft, Vec<(String, String)>) {
        let (mut draft, mut wrong) = (Draft::default(), Vec::new());
        for (key, text) in self.typed.iter().filter(|(key, _)| key != AIM) {
            for value in values(key, text) {
                if let Err(error) = draft.set(key, &value) {
                    wrong.push((key.clone(), error.to_string()));
                }
            }
        }
        (draft, wrong)
    }

    /// What is still missing for this kind of order.
    pub(super) fn missing(&self, stand: &DraftStatus) -> Vec<Missing> {
        let mut missing = stand.filled.missing();
        missing.retain(|one| !self.is_preservation() || preservation::FIELDS.contains(&one.field));
        missing
    }

    /// The order as the desk takes it, once it is whole.
    pub(super) fn package(&self) -> Option<OrderPackage> {
        if let Source::Own(package) = &*self.source {
            return Some(package.clone());
        }
        let (_, order) = self.stand().order?.ok()?;
        Some(OrderPackage {
            order,
            ..OrderPackage::default()
        })
    }

    /// What searches have found in a jurisdiction.
    pub(super) fn found_in(&self, code: Jurisdiction) -> Vec<String> {
        self.found
            .iter()
            .filter(|(of, _)| *of == code)
            .map(|(_, file)| file.clone())
            .collect()
    }

    /// Whether the authority asks for data to be kept, and for none to be disclosed.
    pub(super) fn is_preservation(&self) -> bool {
        match self.typed.iter().find(|(key, _)| key == AIM) {
            Some((_, aim)) => aim == PRESERVE,
            None => {
                matches!(&*self.source, Source::Received(received) if received.aim == Aim::Preserve)
            }
        }
    }
}

/// What a field was given: nothing, a value, or one for each line.
fn values(key: &str, text: &str) -> Vec<String> {
    let is_given = |value: &&str| !value.is_empty();
    match input(key) {
        Some(Input::Texts) => text
            .lines()
            .map(str::trim)
            .filter(is_given)
            .map(str::to_owned)
            .collect(),
        // Browsers write an instant without its offset; the page says that it is UTC.
        Some(Input::Instant) if matches!(text.len(), 16 | 19) && !text.ends_with('Z') => {
            vec![format!("{text}Z")]
        }
        _ => Some(text.trim())
            .filter(is_given)
            .map(str::to_owned)
            .into_iter()
            .collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pages::desk::tests::FORM;

    fn pairs(pairs: &[(&str, &str)]) -> Vec<(String, String)> {
        let owned = |(key, value): &(&str, &str)| ((*key).to_owned(), (*value).to_owned());
        pairs.iter().map(owned).collect()
    }

    /// The sample order, as a clerk types it who has it on paper.
    const TYPED: [(&str, &str); 22] = [
        ("forum", "DE"),
        ("instrument", "european-production-order"),
        ("legal_basis", "Regulation (EU) 2023/1543"),
        ("authority", "amtsgericht-berlin"),
        ("officer", "officer-amtsgericht-berlin"),
        ("issuer", "court"),
        ("reference", "2026/4711"),
        ("offence.code", "fraud"),
        ("offence.label", "sold goods that never existed"),
        ("offence.maximum_years", "5"),
        ("case_type", "fraud"),
        ("subject_role", "suspect"),
        ("terms_violation", "true"),
        ("priority", "routine"),
        ("issued_at", "2026-11-23T09:00"),
        ("valid_from", "2026-11-23T09:00"),
        ("valid_until", "2026-12-23T09:00"),
        ("scope.subjects", "account-4711\r\n\r\naccount-4712\r\n"),
        ("scope.kinds", "ip"),
        ("scope.purpose", "history"),
        ("scope.from", "2026-11-20T18:00"),
        ("scope.to", "2026-11-20T19:00"),
    ];

    #[test]
    fn a_paper_that_was_typed_in_is_an_order() {
        let mut draft = OrderDraft {
            files: vec![Digest([1; 32])],
            ..OrderDraft::default()
        };
        let stand = draft.stand();
        assert!(stand.order.is_none() && stand.filled.missing().len() > 15);

        draft.typed = pairs(&TYPED);
        let stand = draft.stand();
        assert_eq!(stand.wrong, []);
        let (order, json) = stand.order.expect("whole").expect("accepted");
        assert_eq!(order.scope.subjects, ["account-4711", "account-4712"]);
        assert_eq!(order.documents, attachments_digest(&draft.files));
        assert_eq!(Order::parse(&json), Ok(order));

        draft
            .typed
            .push(("scope.to".to_owned(), "tomorrow".to_owned()));
        let stand = draft.stand();
        assert!(stand.order.is_none());
        assert_eq!(stand.wrong[0].0, "scope.to");
    }

    #[test]
    fn a_message_is_kept_without_its_documents() {
        let received = bailiwick_intake::read(FORM.as_bytes()).expect("a form");
        let Source::Received(kept) = Source::of(received) else {
            panic!("it was received");
        };
        assert!(kept.documents.iter().all(|one| one.contents.is_empty()));
        let draft = OrderDraft {
            source: Arc::new(Source::Received(kept)),
            ..OrderDraft::default()
        };
        let missing = draft.stand().filled.missing();
        let is_missing = |field| missing.iter().any(|one| one.field == field);
        assert!(is_missing("officer") && !is_missing("forum"));
    }
}
