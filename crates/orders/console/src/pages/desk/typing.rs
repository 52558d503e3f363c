//! Shows the order's one form, followed by a page on which the clerk checks the answers.
//!
//! The form's sections are called steps. Until the authority is known it has only the first,
//! because the choices in the others depend on that authority.

use bailiwick_answer::Language;
use bailiwick_policy::vocabulary::Extent;
use bailiwick_types::Timestamp;

use super::asked::{self, ASKED};
use super::authority_search::{AUTHORITY_NAME, is_search};
use super::draft::{AIM, DraftStatus, OrderDraft};
use super::extent::EXTENT;
use super::fields::{Field, OrderForm};
use super::merge;
use super::targets::{DATE_ORDER, SUBJECTS};
use super::until::{PERIOD_END, PERIOD_START};
use crate::moments;
use crate::visit::Visit;
use crate::words::{arrival, cases, desk, typing as w};

/// The query parameter that opens the form, and the name of the button that saves it.
const STEP: &str = "step";
/// The query parameter with the last step of the form that the clerk has just saved.
const AFTER: &str = "after";
/// The button's value while no authority is chosen. The choice can add fields to the same step,
/// which must not be called missing before the clerk has seen them.
const START: &str = "start";

/// A step of the form.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Authority,
    Order,
    Data,
    Offence,
}

impl Step {
    const ALL: [Self; 4] = [Self::Authority, Self::Order, Self::Data, Self::Offence];

    /// Returns the step that asks for a field. An emergency shortens the deadline, so the very
    /// first step already asks for the urgency.
    fn for_field(field: &str, lacks_authority: bool) -> Self {
        match field.split('.').next().unwrap_or_default() {
            "authority" | AUTHORITY_NAME | "forum" | "issuer" => Self::Authority,
            AIM | "priority" if lacks_authority => Self::Authority,
            "scope" | "subject_role" | ASKED | DATE_ORDER => Self::Data,
            "offence" | "case_type" | "terms_violation" => Self::Offence,
            _ => Self::Order,
        }
    }

    fn from_word(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|step| step.word() == word)
    }

    fn word(self) -> &'static str {
        match self {
            Self::Authority => "authority",
            Self::Order => "order",
            Self::Data => "data",
            Self::Offence => "offence",
        }
    }

    fn title(self, language: Language) -> &'static str {
        language.of(match self {
            Self::Authority => w::AUTHORITY,
            Self::Order => w::ORDER,
            Self::Data => w::DATA,
            Self::Offence => w::OFFENCE,
        })
    }
}

/// The data for `templates/desk/typing.html` and `templates/desk/typed.html`.
pub(super) struct TypingForm {
    /// The address of the order's page.
    pub(super) action: String,
    /// The fingerprints of the saved fields, which the form sends back.
    pub(super) seen: String,
    pub(super) steps: Vec<StepFields>,
    /// The heading of the form, or `None` on the page with the answers.
    pub(super) heading: Option<&'static str>,
    /// The value of the button that saves the form.
    pub(super) button: &'static str,
    pub(super) errors: Vec<FieldError>,
    /// The sentence that says that the authority was taken from the e-mail's verified sender.
    pub(super) sender: Option<String>,
}

/// A step with its fields.
pub(super) struct StepFields {
    pub(super) word: &'static str,
    pub(super) title: &'static str,
    pub(super) link: String,
    pub(super) fields: Vec<Field>,
    pub(super) answers: Vec<Answer>,
}

impl StepFields {
    /// Returns the fields in groups that are folded away together.
    pub(super) fn groups(&self) -> Vec<FieldGroup<'_>> {
        self.fields
            .chunk_by(|one, next| one.fold == next.fold)
            .map(|fields| FieldGroup {
                fold: fields[0].fold,
                is_open: !fields.iter().all(Field::is_blank),
                fields,
            })
            .collect()
    }
}

/// Consecutive fields of a step.
pub(super) struct FieldGroup<'a> {
    /// The title under which they are folded away, if they are.
    pub(super) fold: Option<&'static str>,
    pub(super) is_open: bool,
    pub(super) fields: &'a [Field],
}

/// A row on the page with the answers.
pub(super) struct Answer {
    pub(super) name: String,
    pub(super) label: &'static str,
    pub(super) values: Vec<String>,
    /// A warning that the value was assumed, because the authority's file does not state it.
    pub(super) note: Option<&'static str>,
}

/// A line of the list of errors, which leads to its field.
pub(super) struct FieldError {
    pub(super) link: String,
    pub(super) text: String,
}

impl TypingForm {
    /// Builds the form, unless the order came in Bailiwick's own format. `query` is the page's
    /// query, and `unsaved` has the submitted fields that a colleague had changed meanwhile.
    pub(super) fn new(
        visit: &Visit,
        draft: &OrderDraft,
        status: &DraftStatus,
        query: &str,
        unsaved: &[(String, String)],
    ) -> Option<Self> {
        let language = visit.language;
        let form = OrderForm {
            language,
            draft,
            status,
        };
        let mut fields = form.fields();
        let id = draft.arrival.as_ref()?.arrival;
        let action = visit.console.address(&format!("/orders/{id}"));

        let lacks_authority = form.lacks_authority();
        let step_of = |field: &str| Step::for_field(field, lacks_authority);
        let last = fields.iter().map(|field| step_of(&field.name)).max()?;

        let after = match parameter(query, AFTER) {
            Some(START) => lacks_authority.then_some(Step::Authority),
            word => word.and_then(Step::from_word),
        };

        let gaps = gaps(&form, &fields);
        for field in &mut fields {
            if Some(step_of(&field.name)) <= after && gaps.contains(&field.name) {
                let advice = missing_advice(language, field);
                field.error.get_or_insert_with(|| advice.to_owned());
            }
        }

        // A preservation is complete without the fields for a search, but the clerk sees them once.
        let unanswered = status.filled.missing();
        let has_new_step = fields
            .iter()
            .filter(|field| unanswered.iter().any(|gap| gap.field == field.name))
            .any(|field| after.is_some_and(|after| step_of(&field.name) > after));
        let is_open = has_new_step
            || !gaps.is_empty()
            || !unsaved.is_empty()
            || parameter(query, STEP).is_some();

        let errors = error_texts(&form, &fields, unsaved)
            .into_iter()
            .map(|(name, text)| {
                let field = fields.iter().find(|field| field.name == name);
                let link = format!("#{}", field.map_or(name.as_str(), anchor));
                FieldError { link, text }
            })
            .collect();

        let mut steps = Vec::new();
        for step in Step::ALL {
            let own: Vec<Field> = fields
                .extract_if(.., |field| step_of(&field.name) == step)
                .collect();
            if own.is_empty() {
                continue;
            }

            steps.push(StepFields {
                word: step.word(),
                title: step.title(language),
                link: format!("{action}?{STEP}={}", step.word()),
                answers: own
                    .iter()
                    .filter(|field| !field.is_hidden && !field.is_needless)
                    .filter_map(|field| answer(&form, field))
                    .collect(),
                fields: own,
            });
        }

        Some(Self {
            seen: merge::fingerprints(&draft.typed),
            steps,
            heading: is_open.then(|| language.of(w::TITLE)),
            button: if lacks_authority { START } else { last.word() },
            errors,
            sender: draft
                .sender()
                .filter(|sender| status.authority() == Some(sender.as_str()))
                .map(|sender| w::sender(language, &visit.console.authority(sender))),
            action,
        })
    }

    /// Returns the address at which a field can be changed, if the form has that field.
    pub(super) fn link(&self, name: &str) -> Option<String> {
        self.steps.iter().find_map(|step| {
            let field = step.fields.iter().find(|field| field.name == name)?;
            Some(format!("{}#{}", step.link, anchor(field)))
        })
    }

    /// Returns whether the page shows the form, and not the answers.
    pub(super) fn is_open(&self) -> bool {
        self.heading.is_some()
    }
}

/// Returns the query of the page that follows a submitted form, with its question mark.
pub(super) fn after_saving(form: &[(String, String)]) -> String {
    form.iter()
        .find(|(name, word)| name == STEP && (word == START || Step::from_word(word).is_some()))
        .map(|(_, word)| format!("?{AFTER}={word}"))
        .unwrap_or_default()
}

/// Returns the id of the element in which the clerk changes a field.
fn anchor(field: &Field) -> &str {
    if field.is_hidden { ASKED } else { &field.name }
}

fn parameter<'a>(query: &'a str, name: &str) -> Option<&'a str> {
    query
        .split('&')
        .find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

/// Returns the names of the fields that are missing or wrong. A field that may yet follow from
/// another one does not count.
fn gaps(form: &OrderForm<'_>, fields: &[Field]) -> Vec<String> {
    let missing = form.draft.missing(form.status);
    let is_missing = |name: &str| missing.iter().any(|gap| gap.field == name);
    let extent = form.status.filled.extent();
    let is_gap = |name: &str| match name {
        "authority" if form.lacks_authority() => true,
        "priority" => form.draft.awaits_urgency(form.status),
        ASKED => asked::FIELDS.into_iter().any(is_missing),
        "valid_until" if is_missing("issued_at") => false,
        "scope.purpose" | "scope.from" | "scope.to" if is_missing("scope.kinds") => false,
        PERIOD_START if matches!(extent, Extent::All | Extent::Other) => false,
        PERIOD_END if extent != Extent::Stated => false,
        _ => is_missing(name),
    };

    fields
        .iter()
        .filter(|field| field.error.is_some() || (!field.is_hidden && is_gap(&field.name)))
        .map(|field| field.name.clone())
        .collect()
}

fn missing_advice(language: Language, field: &Field) -> &'static str {
    language.of(match field.name.as_str() {
        "authority" => arrival::CHOOSE_AUTHORITY,
        _ if field.options.is_empty() => w::FILL_IN,
        _ => w::CHOOSE,
    })
}

/// Lists the errors, each with the name of its field.
fn error_texts(
    form: &OrderForm<'_>,
    fields: &[Field],
    unsaved: &[(String, String)],
) -> Vec<(String, String)> {
    let language = form.language;
    let mut errors = Vec::new();
    for (name, value) in unsaved {
        let field = fields.iter().find(|field| field.name == *name);
        let label = field.map_or(name.as_str(), |field| field.label);
        errors.push((
            name.clone(),
            desk::changed_meanwhile(language, label, value),
        ));
    }

    let questions: Vec<String> = form
        .status
        .targets
        .iter()
        .filter_map(|target| target.question(language))
        .collect();
    for field in fields {
        let texts = match &field.error {
            Some(_) if field.name == SUBJECTS && !questions.is_empty() => questions.clone(),
            Some(error) => vec![format!("{} – {error}", field.label)],
            None => Vec::new(),
        };
        errors.extend(texts.into_iter().map(|text| (field.name.clone(), text)));
    }

    errors
}

/// Returns a field's value as it was typed or chosen, for comparison with the original.
fn answer(form: &OrderForm<'_>, field: &Field) -> Option<Answer> {
    if is_search(&field.name) && !(field.name == AUTHORITY_NAME && form.status.is_unregistered()) {
        return None;
    }

    // Without these choices, the citation and the period speak for themselves.
    if ["law", EXTENT].contains(&field.name.as_str())
        && form.draft.typed_text(&field.name).is_none()
    {
        return None;
    }

    // Later pages show the end of validity that the desk assumes, so the clerk must see it here.
    let implied_end = match form.status.filled.value("valid_until") {
        Some(end) if field.name == "valid_until" && field.value.is_empty() => {
            Timestamp::parse_rfc3339(end).ok()
        }
        _ => None,
    };

    let values = if let Some(end) = implied_end {
        vec![moments::at(form.language, end)]
    } else if !field.options.is_empty() {
        let chosen = field.options.iter().filter(|option| option.is_chosen);
        chosen.map(|option| option.text.clone()).collect()
    } else if field.kind == "datetime-local" && !field.value.is_empty() {
        vec![field.value.replace('T', " ")]
    } else {
        field.value.lines().map(str::to_owned).collect()
    };

    Some(Answer {
        name: field.name.clone(),
        label: field.label,
        values,
        note: form
            .assumption(&field.name)
            .map(|_| cases::ASSUMED)
            .or(implied_end.map(|_| w::IMPLIED_END))
            .map(|note| form.language.of(note)),
    })
}
