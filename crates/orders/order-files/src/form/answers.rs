//! Reads the values that a clerk typed into a form, and converts them to a `Received` order.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_policy::UtcOffset;
use bailiwick_policy::vocabulary::{IssuerKind, Priority, VictimClass};
use bailiwick_types::{Jurisdiction, Name, Timestamp};

use super::{Field, Form, OWN, Shape};
use crate::draft::Draft;
use crate::element::Element;
use crate::error::ReadError;
use crate::received::{Address, Authority, Contact, Data, Identifier, Part, Received};
use crate::remark::Remark;
use crate::value::{NO_ADDRESS, NO_PHONE, date, one_of, typed_address, typed_phone, valid};

/// The normalised values of a filled-in form, keyed by path, such as `issuing.name`.
pub(super) struct Answers {
    lines: BTreeMap<String, Vec<String>>,
    own: Draft,
}

impl Answers {
    pub(super) fn read(root: &Element, form: &Form) -> Result<Self, ReadError> {
        let mut answers = Self {
            lines: BTreeMap::new(),
            own: Draft::default(),
        };
        for section in root.children().iter().filter(|child| child.name != "form") {
            let text = section.read();
            if section.name == OWN {
                answers.read_own(section)?;
                continue;
            }

            let (_, known) = form
                .sections
                .iter()
                .find(|(_, known)| known.key == section.name)
                .ok_or_else(|| unknown(section))?;
            for line in section.children() {
                let field = known.fields.iter().find(|field| field.key == line.name);
                answers.read_line(line, field.ok_or_else(|| unknown(line))?)?;
            }

            if !text.is_empty() {
                return Err(ReadError::field(
                    &section.path,
                    "expected a value, found a section",
                ));
            }
        }

        Ok(answers)
    }

    fn read_line(&mut self, line: &Element, field: &Field) -> Result<(), ReadError> {
        let wrong = |reason: String| ReadError::field(&line.path, reason);
        if let Some(within) = line.children().first() {
            return Err(unknown(within));
        }

        let text = line.read();
        if text.is_empty() {
            return Ok(());
        }
        let Some(value) = field.shape.check(text).map_err(wrong)? else {
            // An unticked box is treated as absent.
            line.read_elsewhere();
            return Ok(());
        };

        // Strip the index that the path has if the field is a list with several values.
        let path = line.path.split('[').next().unwrap_or(&line.path);
        let values = self.lines.entry(path.to_owned()).or_default();
        if !values.is_empty() && !field.shape.is_list() {
            return Err(wrong("expected one value, found a list".to_owned()));
        }

        values.push(value);
        Ok(())
    }

    /// Reads the `[order]` section, which sets fields of Bailiwick's own order format directly.
    /// Grouped fields are nested one level deeper.
    fn read_own(&mut self, group: &Element) -> Result<(), ReadError> {
        for line in group.children() {
            self.read_own(line)?;
            let text = line.read();
            if text.is_empty() {
                continue;
            }
            let path = line.path.split('[').next().unwrap_or_default();
            let key = path.trim_prefix("order.");
            self.own
                .set(key, text)
                .map_err(|error| ReadError::field(OWN, error.to_string()))?;
        }
        Ok(())
    }

    fn list(&self, path: &str) -> &[String] {
        self.lines.get(path).map_or(&[], Vec::as_slice)
    }

    fn text(&self, path: &str) -> Option<String> {
        self.list(path).first().cloned()
    }

    fn is_ticked(&self, path: &str) -> bool {
        !self.list(path).is_empty()
    }

    fn time(&self, path: &str) -> Option<Timestamp> {
        date(self.list(path).first()?).ok()
    }

    pub(super) fn into_received(self, form: &Form) -> Result<Received, ReadError> {
        let mut order = Received {
            typed: true,
            has_priority: true,
            ..Received::default()
        };
        if let Some(aim) = form.european {
            order.make_european(aim);
        } else {
            order.instrument = self
                .text("instrument.name")
                .and_then(|name| name.parse().ok());
            order.legal_basis = self.text("instrument.legal_basis");
        }

        order.forum = self
            .text("authority.state")
            .and_then(|state| state.parse().ok());
        order.issuing = self.authority("issuing");

        let validated = self
            .lines
            .keys()
            .any(|path| path.starts_with("validating."));
        if validated || self.is_ticked("authority.validating") {
            order.validating = Some(self.authority("validating"));
        }
        if self.lines.keys().any(|path| path.starts_with("enforcing.")) {
            order.enforcing = Some(self.authority("enforcing"));
        }

        order.reference = order.issuing.reference.clone();
        order.issued_at = order.issuing.signed_at;
        order.issued_offset = order.issuing.signed_offset;
        order.valid_from = self.time("instrument.valid_from");
        order.valid_until = self.time("instrument.valid_until");
        order.secret =
            self.is_ticked("informing.delayed") || self.is_ticked("instrument.secret_until");
        order.offence = self.text("case.offence");

        let three_years = "three-years".to_owned();
        order.offence_years = self
            .list("case.threshold")
            .contains(&three_years)
            .then_some(3);
        self.read_urgency(&mut order);
        order.parts = self.parts();
        self.find_doubts(&mut order);

        if form.european.is_some() {
            order.check_competence("issuing.kind");
        }
        if let Some(until) = self.time("instrument.secret_until") {
            order.given.state("gag_until", Some(until));
        }

        order.given = order.given.with(&self.own);
        Ok(order)
    }

    fn authority(&self, section: &str) -> Authority {
        let line = |key: &str| self.text(&format!("{section}.{key}"));
        let of_section_a = |key: &str| self.text(&format!("authority.{section}{key}"));
        let contact = |prefix: &str, name: Option<String>| Contact {
            name,
            role: line(&format!("{prefix}post")),
            email: line(&format!("{prefix}email")),
            phone: line(&format!("{prefix}phone")),
            fax: line(&format!("{prefix}fax")),
            address: line(&format!("{prefix}address")),
            languages: self.list(&format!("{section}.{prefix}languages")).to_vec(),
        };

        let contacts = [
            contact("", line("representative")),
            contact("contact_", line("contact_name")),
        ];
        let stated = contacts
            .into_iter()
            .filter(|contact| *contact != Contact::default());

        Authority {
            name: line("name").or_else(|| of_section_a("")),
            kind: line("kind").and_then(|kind| IssuerKind::from_word(&kind)),
            reference: line("file").or_else(|| of_section_a("_file")),
            signed_at: self.time(&format!("{section}.date")),
            signed_offset: UtcOffset::of_time(
                &self.text(&format!("{section}.date")).unwrap_or_default(),
            ),
            contacts: stated.collect(),
        }
    }

    fn read_urgency(&self, order: &mut Received) {
        let emergency = self.list("deadline.emergency");
        let within_hours = self.text("deadline.produce").as_deref() == Some("eight-hours");
        if within_hours || !emergency.is_empty() {
            order.priority = Priority::Emergency;
        }
        order.victim = emergency
            .first()
            .map(|threatened| match threatened.as_str() {
                "life" => VictimClass::KnownPerson,
                _ => VictimClass::Public,
            });
        order.threat = self.text("deadline.information");
    }

    /// Splits an order into parts by the categories of data that it asks for. Traffic and content
    /// data each get their own part, because their stricter legal conditions would otherwise also
    /// apply to subscriber data.
    fn parts(&self) -> Vec<Part> {
        let from = self.time("identifiers.from");
        let to = self.time("identifiers.to");
        let own_from = self.time("data.identification_from");
        let own_to = self.time("data.identification_to");
        let of_own_time = own_from.is_some() || own_to.is_some();

        let ticked = |data: &[(Data, &str)]| -> BTreeSet<Data> {
            data.iter()
                .filter(|(_, path)| self.is_ticked(path))
                .map(|(data, _)| *data)
                .collect()
        };

        let subscriber = (Data::Subscriber, "data.subscriber");
        let identification = (Data::Identification, "data.identification");
        let mut groups = if of_own_time {
            vec![
                (ticked(&[subscriber]), from, to),
                (ticked(&[identification]), own_from.or(from), own_to.or(to)),
            ]
        } else {
            vec![(ticked(&[subscriber, identification]), from, to)]
        };
        groups.push((ticked(&[(Data::Traffic, "data.traffic")]), from, to));
        groups.push((ticked(&[(Data::Content, "data.content")]), from, to));

        if groups.iter().all(|(data, ..)| data.is_empty()) {
            groups.truncate(1);
        } else {
            groups.retain(|(data, ..)| !data.is_empty());
        }

        let identifiers = self.identifiers();
        let part = |(data, from, to): (BTreeSet<Data>, _, _)| Part {
            details: self.details(&data),
            data,
            identifiers: identifiers.clone(),
            from,
            to,
            ..Part::default()
        };
        groups.into_iter().map(part).collect()
    }

    /// Returns the details that the order requests within these categories of data, in the wording
    /// of its form.
    fn details(&self, data: &BTreeSet<Data>) -> Vec<String> {
        let sections: &[(Data, &[&str])] = &[
            (Data::Subscriber, &["subscriber"]),
            (Data::Identification, &["identification"]),
            (
                Data::Traffic,
                &["telephony", "internet", "hosting", "purchase"],
            ),
            (Data::Content, &["content"]),
        ];

        sections
            .iter()
            .filter(|(kind, _)| data.contains(kind))
            .flat_map(|(_, groups)| groups.iter())
            .flat_map(|group| [format!("data.{group}_items"), format!("data.{group}_other")])
            .flat_map(|path| self.list(&path).to_vec())
            .collect()
    }

    fn identifiers(&self) -> Vec<Identifier> {
        let list = |key: &str| self.list(&format!("identifiers.{key}")).iter().cloned();
        let other = |kind: &'static str| {
            move |value| Identifier::Other {
                kind: kind.to_owned(),
                value,
            }
        };

        let addresses = list("ip_addresses").filter_map(|text| address(&text).ok());
        list("users")
            .map(Identifier::Account)
            .chain(list("phone_numbers").map(Identifier::Phone))
            .chain(addresses.map(Identifier::Address))
            .chain(list("emails").map(other("email address")))
            .chain(list("imeis").map(other("IMEI")))
            .chain(list("macs").map(other("MAC address")))
            .chain(list("other").map(other("identifier")))
            .collect()
    }

    /// Adds warnings for the clerk about boxes on the order's form that contradict each other, or
    /// that are empty although another box requires them.
    fn find_doubts(&self, order: &mut Received) {
        if self.is_ticked("issuing.before_validation") {
            order.doubt("issuing.before_validation", Remark::IssuedBeforeValidation);
        }
        if order.priority == Priority::Emergency && order.victim.is_none() {
            order.doubt("deadline.emergency", Remark::NoThreat);
        }
        if let Some(produce) = self.text("deadline.produce") {
            order.check_notified("deadline.produce", produce == "after-notification");
            let strict = self.is_ticked("data.traffic") || self.is_ticked("data.content");
            if strict && !self.is_ticked("case.threshold") {
                order.doubt("case.threshold", Remark::NoOffence);
            }
        }
    }
}

fn unknown(element: &Element) -> ReadError {
    ReadError::field(&element.path, "the form has no such line")
}

/// Parses an address with an optional port and time, such as
/// `203.0.113.7:40123 2026-12-20T18:03:00+01:00`.
fn address(text: &str) -> Result<Address, String> {
    let (place, at) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    let (address, port) = typed_address(place).ok_or(NO_ADDRESS)?;
    let at = Some(at.trim()).filter(|at| !at.is_empty());
    let time = at.map(crate::value::time).transpose()?;
    Ok(Address {
        address,
        port,
        at: time.map(|(at, _)| at),
        is_whole_minute: time.is_some_and(|(_, is_whole_minute)| is_whole_minute),
    })
}

impl Shape {
    pub(super) fn is_list(self) -> bool {
        matches!(
            self,
            Self::Texts | Self::Phones | Self::Addresses | Self::Words(_)
        )
    }

    /// Validates and normalises a value. Returns `None` for an unticked box, and a description of
    /// the problem for an invalid value.
    fn check(self, text: &str) -> Result<Option<String>, String> {
        let value = match self {
            Self::Text | Self::Texts => text.to_owned(),
            Self::Tick => match text {
                "true" => text.to_owned(),
                "false" => return Ok(None),
                _ => return Err("expected true if the box is ticked, or false".to_owned()),
            },
            Self::Country => valid::<Jurisdiction>(text)?,
            Self::Name => valid::<Name>(text)?,
            Self::Date => date(text)?.to_string(),
            Self::Phone | Self::Phones => typed_phone(text).ok_or(NO_PHONE)?,
            Self::Addresses => address(text).map(|_| text.to_owned())?,
            Self::Word(words) | Self::Words(words) => {
                let known: Vec<_> = words.iter().map(|(word, _)| *word).collect();
                one_of(&known, text)?
            }
            Self::Forbidden => {
                return Err(
                    "this is not meant for the addressee: remove it, and tell the sender"
                        .to_owned(),
                );
            }
        };

        Ok(Some(value))
    }
}
