//! Builds the fields of the form in which a clerk completes an order. The form asks only for fields
//! that this kind of order needs and its file does not state, each with a suitable input type.

use std::collections::BTreeSet;

use bailiwick_answer::Language;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_casework::time_zone::meanings;
use bailiwick_order_files::{Input, input};
use bailiwick_policy::law::CategoryTerms;
use bailiwick_policy::vocabulary::{CaseType, Extent, Priority};
use bailiwick_types::{Name, Timestamp};

use super::authority_search::{AUTHORITY_NAME, SEARCHES, VALIDATOR_NAME, label};
use super::draft::{AIM, ANSWER_BY, DraftStatus, LAST_ADDRESS, OrderDraft, PRESERVE, Source, ZONE};
use super::extent::EXTENT;
use super::lists::asks_for_numbers_only;
use super::targets::{DATE_ORDER, DATE_ORDERS};
use super::zones::ZONE_MEANING;
use super::{applies, asked, offences, preservation, until};
use crate::pages::case::facts::{NOT_LISTED, OTHER_LAW};
use crate::words::desk::tables;
use crate::words::office::waiting;
use crate::words::{arrival, cases, codes, errors, typing};
use crate::{capitalised, moments};

/// The kind of a field whose options are radio buttons.
pub(super) const RADIO: &str = "radio";
/// The maximum number of radio buttons in a field.
const MAX_RADIO_BUTTONS: usize = 30;

/// The data for one form field, as `templates/desk/field.html` renders it.
pub(super) struct Field {
    pub(super) name: String,
    pub(super) label: &'static str,
    pub(super) hint: String,
    /// The `type` attribute of the HTML `input`. Options are a drop-down list unless it is `radio`.
    pub(super) kind: &'static str,
    pub(super) value: String,
    /// The options to choose from, or empty for a free-text field.
    pub(super) options: Vec<Choice>,
    /// The completions to suggest for a free-text field.
    pub(super) suggestions: Vec<String>,
    /// Whether several options can be selected.
    pub(super) is_many: bool,
    /// Whether the field takes one value per line.
    pub(super) is_list: bool,
    pub(super) error: Option<String>,
    /// Whether the form sends the field without showing it.
    pub(super) is_hidden: bool,
    /// Whether the field is empty, and the saved choices leave no need for it.
    pub(super) is_needless: bool,
    /// The CSS selector of a form whose choices leave no need for the field, or an empty text.
    pub(super) hidden_if: String,
    /// The title under which the field is folded away, because few orders have it.
    pub(super) fold: Option<&'static str>,
    /// The groups in which the radio buttons are shown, if any.
    pub(super) groups: Vec<OptionGroup>,
}

/// Some of a field's options under a title of their own.
pub(super) struct OptionGroup {
    pub(super) title: &'static str,
    pub(super) words: Vec<String>,
    /// Whether the group is folded away unless it has the chosen option.
    pub(super) is_folded: bool,
}

/// An [`OptionGroup`] as the form shows it.
pub(super) struct ShownGroup<'a> {
    pub(super) title: &'static str,
    pub(super) options: Vec<&'a Choice>,
    pub(super) is_folded: bool,
}

/// An option of a selection field.
pub(super) struct Choice {
    pub(super) word: String,
    pub(super) text: String,
    pub(super) is_chosen: bool,
}

impl Choice {
    pub(super) fn new(word: impl ToString, text: impl ToString, is_chosen: bool) -> Self {
        Self {
            word: word.to_string(),
            text: text.to_string(),
            is_chosen,
        }
    }
}

impl Field {
    /// Creates a field in which the user types a value.
    pub(super) fn typed(
        name: &str,
        label: &'static str,
        hint: &'static str,
        kind: &'static str,
        value: String,
    ) -> Self {
        Self {
            name: name.to_owned(),
            label,
            hint: hint.to_owned(),
            kind,
            value,
            options: Vec::new(),
            suggestions: Vec::new(),
            is_many: false,
            is_list: false,
            error: None,
            is_hidden: false,
            is_needless: false,
            hidden_if: String::new(),
            fold: None,
            groups: Vec::new(),
        }
    }

    /// Creates a field in which the user selects from `options`.
    pub(super) fn chosen(
        name: &str,
        label: &'static str,
        hint: &'static str,
        options: impl IntoIterator<Item = Choice>,
        is_many: bool,
    ) -> Self {
        Self {
            options: options.into_iter().collect(),
            is_many,
            ..Self::typed(name, label, hint, "text", String::new())
        }
    }

    /// Returns each group with its options.
    pub(super) fn grouped(&self) -> Vec<ShownGroup<'_>> {
        let mut groups = Vec::new();
        for group in &self.groups {
            let mut options: Vec<&Choice> = self.options.iter().collect();
            options.retain(|option| group.words.contains(&option.word));
            let is_folded = group.is_folded && !options.iter().any(|option| option.is_chosen);
            groups.push(ShownGroup {
                title: group.title,
                options,
                is_folded,
            });
        }
        groups
    }

    /// Returns whether the field has neither a value nor an error.
    pub(super) fn is_blank(&self) -> bool {
        self.value.is_empty()
            && self.error.is_none()
            && !self.options.iter().any(|option| option.is_chosen)
    }

    /// Returns whether the field is a time that can be typed to the second.
    pub(super) fn has_seconds(&self) -> bool {
        [until::PERIOD_START, until::PERIOD_END].contains(&self.name.as_str())
    }

    /// Returns whether the options are check boxes or radio buttons.
    pub(super) fn is_group(&self) -> bool {
        self.is_many || self.kind == RADIO
    }

    /// Returns whether there is nothing to choose, because the only option is chosen already.
    pub(super) fn is_settled(&self) -> bool {
        self.kind == RADIO && matches!(&self.options[..], [only] if only.is_chosen)
    }

    /// Returns whether this is the first of the clerk's three findings about an order.
    pub(super) fn begins_findings(&self) -> bool {
        self.name == "dual"
    }

    /// Returns the ids of the field's hint and error elements, which screen readers read together
    /// with its label.
    pub(super) fn described_by(&self) -> String {
        let name = &self.name;
        match self.error {
            Some(_) => format!("{name}-hint {name}-error"),
            None => format!("{name}-hint"),
        }
    }
}

/// Shortens an RFC 3339 time to the format of a browser's input field: to the minute, and without
/// an offset.
pub(super) fn local(instant: &str) -> String {
    instant.get(..16).unwrap_or(instant).to_owned()
}

/// The fields of an order, in the sequence in which the form shows them.
const ASKED: [&str; 31] = [
    "authority",
    "priority",
    "threat.victim",
    "threat.statement",
    "forum",
    "issuer",
    "instrument",
    "officer",
    "reference",
    "legal_basis",
    "law",
    "issued_at",
    ZONE_MEANING,
    "validator.authority",
    "validator.kind",
    ANSWER_BY,
    "scope.subjects",
    DATE_ORDER,
    "subject_role",
    "scope.kinds",
    "scope.purpose",
    EXTENT,
    LAST_ADDRESS,
    "scope.from",
    "scope.to",
    "offence.label",
    "offence.code",
    "offence.maximum_years",
    "case_type",
    "terms_violation",
    "valid_until",
];
/// The name of the order form's last field, the date until which the order must stay secret.
const GAG: &str = "gag_until";

/// Returns whether a preservation that needs no search has this field.
fn serves_preservation(key: &str) -> bool {
    preservation::FIELDS.contains(&key) || [ANSWER_BY, ZONE_MEANING].contains(&key)
}

/// The form for completing an order, which is shown next to the original document.
pub(super) struct OrderForm<'a> {
    pub(super) language: Language,
    pub(super) draft: &'a OrderDraft,
    pub(super) status: &'a DraftStatus,
}

impl OrderForm<'_> {
    /// Returns the fields that the clerk must fill in or check. An order in Bailiwick's own format
    /// has none.
    pub(super) fn fields(&self) -> Vec<Field> {
        if self.status.stated.is_none() {
            return Vec::new();
        }

        let preserves = self.draft.is_preservation();
        let aims = [
            Choice::new("disclose", self.language.of(arrival::DISCLOSE), !preserves),
            Choice::new(PRESERVE, self.language.of(arrival::PRESERVE), preserves),
        ];

        let is_paper = matches!(*self.draft.source, Source::Paper);
        let aim = is_paper.then(|| Field {
            kind: RADIO,
            ..Field::chosen(AIM, self.language.of(arrival::AIM), "", aims, false)
        });

        let asked = ASKED
            .into_iter()
            .chain([GAG])
            .filter(|key| self.is_asked(key));
        let mut fields: Vec<Field> = aim
            .into_iter()
            .chain(asked.flat_map(|key| self.search_field(key).into_iter().chain(self.field(key))))
            .collect();

        // Times that come from an authority's message are prefilled in UTC, so only paper has a
        // zone.
        let is_time = |field: &Field| field.kind == "datetime-local";
        if is_paper && let Some(first) = fields.iter().position(is_time) {
            for field in &mut fields {
                if let Some(label) = tables::local_time_label(self.language, &field.name) {
                    field.label = label;
                }
            }
            fields.insert(first, self.zone_field());
        }

        if is_paper && !preserves {
            asked::offer(self.language, &self.draft.typed, &mut fields);
        }

        for field in &mut fields {
            if !field.is_hidden && !field.is_settled() {
                self.hide_if_needless(field);
            }
            field.fold = if preserves {
                None
            } else {
                self.fold(&field.name)
            };
        }

        fields
    }

    fn hide_if_needless(&self, field: &mut Field) {
        let name = field.name.as_str();
        let is_needless = applies::is_needless(&self.status.filled, name);
        field.is_needless = is_needless && field.is_blank();

        if is_needless && !field.is_blank() {
            // The clerk must be able to clear it, which a radio button does not allow.
            if field.kind == RADIO {
                field.kind = "text";
            }
            return;
        }

        let mut selectors = applies::selectors(name);
        let is_for_order = ASKED.contains(&name) || [GAG, VALIDATOR_NAME].contains(&name);
        let is_shared =
            ["priority", "issuer", DATE_ORDER].contains(&name) || serves_preservation(name);

        // A saved value stays, because the clerk may go back to a disclosure.
        if is_for_order && !is_shared && field.is_blank() && !self.draft.is_preservation() {
            selectors.push(applies::selector(&(AIM, &[PRESERVE])));
        }

        field.hidden_if = selectors.join(",");
    }

    /// Returns the title under which a field is folded away.
    fn fold(&self, key: &str) -> Option<&'static str> {
        let may_act_alone = || {
            self.draft
                .lists
                .terms(&self.status.filled)
                .any(|terms| self.may_issue(terms))
        };
        let title = match key {
            ANSWER_BY | "valid_until" | GAG => typing::FURTHER_DATES,
            VALIDATOR_NAME | "validator.authority" | "validator.kind" if may_act_alone() => {
                typing::VALIDATED
            }
            _ => return None,
        };
        Some(self.language.of(title))
    }

    /// Returns whether the order's issuer needs no validation under these terms.
    fn may_issue(&self, terms: &CategoryTerms) -> bool {
        let issuer = self.status.filled.value("issuer");
        terms
            .issuers
            .iter()
            .any(|kind| Some(kind.as_str()) == issuer)
    }

    /// Returns the choice among the meanings of a time zone, if one has several.
    fn zone_meaning_field(&self) -> Option<Field> {
        let word = *self.draft.abbreviations(self.status).first()?;
        let chosen = self.draft.typed_text(ZONE_MEANING);
        let options = meanings(word)
            .into_iter()
            .map(|(text, label)| Choice::new(text, label, chosen == Some(text)));

        let is_open = self
            .status
            .wrong
            .iter()
            .any(|(name, _)| name == ZONE_MEANING);

        let label = self.language.of(typing::ZONE_MEANING);
        Some(Field {
            kind: RADIO,
            hint: typing::zone_meaning_hint(self.language, word),
            error: is_open.then(|| self.language.of(typing::CHOOSE).to_owned()),
            ..Field::chosen(ZONE_MEANING, label, "", options, false)
        })
    }

    /// Returns the field in which the clerk types the name of the authority for `key`. A small
    /// register needs one only to note an authority that it does not have.
    fn search_field(&self, key: &str) -> Option<Field> {
        let (_, name) = SEARCHES.into_iter().find(|(field, _)| *field == key)?;
        let is_large = self.draft.lists.matches.is_some();
        let is_issuer = name == AUTHORITY_NAME;
        if !(is_large || (is_issuer && self.status.is_unregistered())) {
            return None;
        }

        let label = if is_issuer {
            waiting::AUTHORITY_NAME
        } else {
            waiting::VALIDATOR_NAME
        };

        let (hint, kind) = if is_large {
            (self.language.of(waiting::SEARCH_HINT), "search")
        } else {
            ("", "text")
        };

        let typed = self.draft.typed_text(name).unwrap_or_default().to_owned();
        Some(Field::typed(
            name,
            self.language.of(label),
            hint,
            kind,
            typed,
        ))
    }

    fn zone_field(&self) -> Field {
        let hint = self.language.of(arrival::ZONE_HINT);
        let is_wrong = self.status.wrong.iter().any(|(name, _)| name == ZONE);
        let typed = self.draft.typed_zone().unwrap_or_default().to_owned();
        Field {
            error: is_wrong.then(|| hint.to_owned()),
            suggestions: ["UTC", "Europe/Berlin", "Europe/Paris", "CET", "CEST"]
                .map(str::to_owned)
                .to_vec(),
            ..Field::typed(ZONE, self.language.of(arrival::ZONE), hint, "text", typed)
        }
    }

    /// Returns the choice between the two readings of the targets' dates, if any date has two.
    fn date_order_field(&self) -> Option<Field> {
        let language = self.language;
        let targets = &self.status.targets;
        let dates: BTreeSet<_> = targets
            .iter()
            .filter_map(|target| target.readings)
            .collect();
        if dates.is_empty() {
            return None;
        }

        let labels = [typing::day_first, typing::month_first];
        let options = DATE_ORDERS.into_iter().enumerate().map(|(index, word)| {
            let days: Vec<String> = dates
                .iter()
                .map(|readings| moments::day(language, readings[index]))
                .collect();
            let text = labels[index](language, &days.join(", "));
            Choice::new(word, text, self.draft.typed_text(DATE_ORDER) == Some(word))
        });

        let is_open = targets.iter().any(|target| target.awaits_reading());
        let [label, hint] =
            [typing::DATE_ORDER, typing::DATE_ORDER_HINT].map(|text| language.of(text));
        Some(Field {
            kind: RADIO,
            error: is_open.then(|| language.of(typing::CHOOSE).to_owned()),
            ..Field::chosen(DATE_ORDER, label, hint, options, false)
        })
    }

    /// Returns whether the clerk still has to choose the order's authority. The form asks for that
    /// first, because the choices in its other fields depend on it.
    pub(super) fn lacks_authority(&self) -> bool {
        let lists = &self.draft.lists;
        !lists.authorities.is_empty()
            && !self.status.is_unregistered()
            && lists
                .authority(self.status.filled.value("authority"))
                .is_none()
    }

    fn typed(&self, key: &str) -> Vec<&str> {
        self.draft
            .typed
            .iter()
            .filter(|(name, _)| name == key)
            .map(|(_, value)| value.as_str())
            .collect()
    }

    /// Returns the reason why a field's value was assumed, if the file does not state it
    /// explicitly.
    pub(super) fn assumption(&self, key: &str) -> Option<&'static str> {
        let assumed = self.status.stated.as_ref()?.assumptions();
        assumed
            .iter()
            .find(|assumption| assumption.field == key)
            .map(|assumption| assumption.why)
    }

    fn is_asked(&self, key: &str) -> bool {
        let lists = &self.draft.lists;
        let order = &self.status.filled;
        let file = self.status.stated.as_ref();
        let is_stated = file.is_some_and(|file| file.stated(key).is_some());
        let issuer = lists.authority(order.value("authority"));

        // A field that the clerk has typed stays on the page, so that it can be corrected.
        if !self.typed(key).is_empty() {
            return true;
        }
        if self.lacks_authority() {
            return key == "authority" || (key == "priority" && !is_stated);
        }

        let is_for_other_kind = self.draft.is_preservation()
            && !serves_preservation(key)
            && !preservation::needs_search(order);
        if is_for_other_kind || is_stated {
            return false;
        }

        match key {
            "forum" | "issuer" => issuer.is_none(),
            "validator.kind" => {
                order.value("validator.authority").is_some()
                    && lists
                        .authority(order.value("validator.authority"))
                        .is_none()
            }
            "validator.authority" => {
                self.assumption(key).is_some()
                    || lists
                        .terms(order)
                        .any(|terms| terms.validated_others && !self.may_issue(terms))
            }
            // The list of offences has the kinds of case too, so few offences leave this open.
            "case_type" if lists.law().is_some() => order
                .value("offence.code")
                .is_some_and(|code| CaseType::of_offence(code).is_none()),
            "law" => {
                (!lists.laws().is_empty() && self.is_asked("legal_basis"))
                    || order.missing().iter().any(|gap| gap.field == key)
            }
            EXTENT => self.is_asked(until::PERIOD_END),
            "scope.purpose" => !asks_for_numbers_only(order),
            LAST_ADDRESS => {
                !asks_for_numbers_only(order)
                    && !self.draft.is_preservation()
                    && (order.value(until::PERIOD_START).is_none()
                        || order.extent() != Extent::Stated)
            }
            "terms_violation" => lists
                .law()
                .is_none_or(|law| law.safeguards.require_terms_violation),
            "threat.victim" | "threat.statement" => {
                order.value("priority") == Some(Priority::Emergency.as_str())
                    || self.is_asked("priority")
            }
            _ => true,
        }
    }

    /// Returns the options that the register or the policy offers for a field, as pairs of value
    /// and label.
    fn listed(&self, key: &str) -> Vec<(String, String)> {
        let lists = &self.draft.lists;
        let order = &self.status.filled;
        let in_words = |name: &Name| {
            (
                name.to_string(),
                capitalised(&name.as_str().replace('-', " ")),
            )
        };

        let not_listed = |text| (NOT_LISTED.to_owned(), self.language.of(text).to_owned());
        match (key, lists.authority(order.value("authority"))) {
            ("authority" | "validator.authority", ..) if !lists.authorities.is_empty() => {
                let cards = lists.offered(key, order.value(key)).into_iter();
                let missing = (key == "authority").then(|| not_listed(waiting::NOT_REGISTERED));
                cards
                    .map(|card| (card.authority.to_string(), label(card)))
                    .chain(missing)
                    .collect()
            }
            ("officer", Some(card)) => card
                .officers
                .iter()
                .map(in_words)
                .chain([not_listed(arrival::OTHER_OFFICER)])
                .collect(),
            ("officer", None) if self.status.is_unregistered() => {
                vec![not_listed(arrival::OTHER_OFFICER)]
            }
            ("law", ..) => {
                let other = self.language.of(typing::OTHER_LAW).to_owned();
                lists
                    .laws()
                    .into_iter()
                    .map(|law| (law.clone(), law.clone()))
                    .chain([(OTHER_LAW.to_owned(), other)])
                    .collect()
            }
            ("instrument", ..) => lists
                .instruments()
                .map(|(name, instrument)| match Certificate::of(name) {
                    Some(_) => (name.to_string(), codes::instrument(self.language, name)),
                    None => (name.to_string(), instrument.label.clone()),
                })
                .collect(),
            _ => Vec::new(),
        }
    }

    fn field(&self, key: &str) -> Option<Field> {
        let language = self.language;
        match key {
            DATE_ORDER => return self.date_order_field(),
            ZONE_MEANING => return self.zone_meaning_field(),
            _ => {}
        }

        let label = tables::field(language, key)?;
        let awaits_urgency = key == "priority" && self.draft.awaits_urgency(self.status);
        let hint = match key {
            _ if awaits_urgency => language.of(typing::CALLED_URGENT),
            "authority" => language.of(arrival::AUTHORITY_HINT),
            "legal_basis" => language.of(arrival::LEGAL_BASIS_HINT),
            "offence.code" => language.of(arrival::OFFENCE_HINT),
            "law" => language.of(typing::LAW_HINT),
            "issued_at" => language.of(typing::ISSUED_HINT),
            ANSWER_BY => language.of(typing::ANSWER_BY_HINT),
            "scope.subjects" => language.of(arrival::TARGETS_HINT),
            LAST_ADDRESS => language.of(arrival::LAST_ADDRESS_HINT),
            "scope.from" => language.of(arrival::PERIOD_HINT),
            "validator.authority" | "offence.maximum_years" | "valid_until" | GAG => {
                language.of(arrival::OPTIONAL)
            }
            _ => "",
        };

        let typed = self.typed(key);
        let assumption = if awaits_urgency {
            None
        } else {
            self.assumption(key)
        };

        // Do not prefill a value that is derived from other fields. It would be submitted as typed,
        // and would then no longer be updated with them.
        let is_prefilled =
            ["authority", "priority", "instrument", "officer"].contains(&key) && !awaits_urgency;
        let value = if typed.is_empty() && (assumption.is_some() || is_prefilled) {
            self.status.filled.texts(key).join("\n")
        } else {
            typed.join("\n")
        };

        let wrong = self.status.wrong.iter().find(|(name, _)| name == key);
        let advice = match (key, self.status.filled.extent()) {
            (EXTENT, Extent::Other) => language.of(typing::INEXPRESSIBLE),
            _ if applies::is_needless(&self.status.filled, key) => language.of(typing::NEEDLESS),
            _ => errors::field_advice(language, key),
        };

        let mut field = Field {
            error: wrong.map(|_| advice.to_owned()),
            ..Field::typed(key, label, hint, "text", String::new())
        };
        let choice = |word: &str, text: &str| {
            Choice::new(word, text, value.lines().any(|line| line == word))
        };
        let options = |words: Vec<&'static str>| -> Vec<Choice> {
            words
                .into_iter()
                .map(|word| choice(word, tables::option(language, key, word)))
                .collect()
        };

        field.options = self
            .listed(key)
            .iter()
            .map(|(word, text)| choice(word, text))
            .collect();

        if key == "offence.code"
            && let Some(law) = self.draft.lists.law()
        {
            field.kind = RADIO;
            field.groups = offences::groups(language, law);
            let codes = field.groups.iter().flat_map(|group| &group.words);
            field.options = codes
                .map(|code| choice(code, &offences::label(language, code)))
                .collect();
        }

        match input(key).or((key == ANSWER_BY).then_some(Input::Instant))? {
            Input::Choice(words) => field.options = options(words),
            Input::Choices(words) => {
                field.options = options(words);
                field.is_many = true;
            }
            Input::Instant => {
                field.kind = "datetime-local";
                let start = if key == until::PERIOD_END {
                    self.status
                        .filled
                        .value(until::PERIOD_START)
                        .and_then(until::parse_start)
                } else {
                    None
                };
                field.value = match Timestamp::parse_rfc3339(&value) {
                    Ok(end) if typed.is_empty() && until::FIELDS.contains(&key) => {
                        until::format_end(end, start)
                    }
                    // The field cannot show a day alone.
                    _ if until::is_local(&value) && value.len() == 10 => {
                        let clock = if until::FIELDS.contains(&key) || key == ANSWER_BY {
                            "23:59"
                        } else {
                            "00:00"
                        };
                        format!("{value}T{clock}")
                    }
                    _ if until::is_local(&value) => value.clone(),
                    _ => local(&value),
                };
            }
            Input::Texts => {
                field.is_list = true;
                field.value = value;
            }
            Input::Text => field.value = value,
        }

        // A radio button cannot be cleared, and the script fills the lists of authorities.
        if !field.is_many
            && (1..=MAX_RADIO_BUTTONS).contains(&field.options.len())
            && !["authority", "validator.authority", "validator.kind"].contains(&key)
        {
            field.kind = RADIO;
        }

        // The script fills this list, so it must be one even before anything has matched.
        if key == "validator.authority"
            && self.draft.lists.matches.is_some()
            && field.options.is_empty()
        {
            field.options.push(Choice::new("", "", false));
        }

        if let Some(why) = assumption {
            // The file parser gives its reasons in English only.
            field.hint = match language {
                Language::English => capitalised(&format!("{why}.")),
                _ => language.of(cases::ASSUMED).to_owned(),
            };
        }

        if until::FIELDS.contains(&key) {
            let hint = if key == until::PERIOD_END {
                arrival::PERIOD_END_HINT
            } else {
                arrival::UNTIL_HINT
            };
            field.hint = format!("{} {}", field.hint, language.of(hint));
        }

        Some(field)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named<'a>(fields: &'a [Field], name: &str) -> &'a Field {
        fields
            .iter()
            .find(|field| field.name == name)
            .unwrap_or_else(|| panic!("no field {name}"))
    }

    #[test]
    fn each_field_is_asked_for_as_it_can_be_answered() {
        let typed = [("priority", "emergency"), ("threat.victim", "child")];
        let draft = OrderDraft {
            typed: typed
                .map(|(key, value)| (key.to_owned(), value.to_owned()))
                .into(),
            ..OrderDraft::default()
        };
        let form = OrderForm {
            language: Language::German,
            draft: &draft,
            status: &draft.status(),
        };

        let fields = form.fields();
        assert_eq!(named(&fields, "issued_at").kind, "datetime-local");
        assert!(named(&fields, "scope.kinds").is_many);
        assert!(named(&fields, "scope.subjects").is_list);

        // An emergency order has additional fields, which keep their submitted values.
        assert!(fields.iter().any(|field| field.name == "threat.statement"));
        let chosen: Vec<&str> = named(&fields, "threat.victim")
            .options
            .iter()
            .filter(|victim| victim.is_chosen)
            .map(|victim| victim.text.as_str())
            .collect();
        assert_eq!(chosen, ["Ein Kind"]);
    }
}
