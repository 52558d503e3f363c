//! A page that is assembled from standard parts: text, facts, tables and forms. Forms follow the
//! GOV.UK Design System: a page with errors starts with a summary that links to each wrong field.

use askama::Template;
use askama::filters::HtmlSafe;
use axum::http::StatusCode;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};

use crate::ceremony::PasskeyForm;
use crate::pages::case::facts::{Fact, Value};
use crate::pages::desk::fields::{Choice, Field};
use crate::pages::desk::letter::Editor;
use crate::pages::{Shell, page};
use crate::visit::Visit;
use crate::words::office::forms;
use crate::words::{self, Text};

/// The text of a field that has no hint.
pub(super) const NO_HINT: Text = [""; _];

#[derive(Template)]
#[template(path = "desk/sheet.html")]
pub(super) struct Sheet {
    shell: Shell,
    back: Option<Link>,
    pub(super) heading: String,
    /// The heading and text that confirm what the user has just done.
    pub(super) banner: Option<[&'static str; 2]>,
    /// The heading of the error summary.
    problem: &'static str,
    errors: Vec<Link>,
    parts: Vec<Part>,
}

/// The parts of a [`Sheet`] without a page around them, for another page to show.
#[derive(Template)]
#[template(path = "desk/sheet_parts.html")]
pub(super) struct SheetParts {
    shell: Shell,
    parts: Vec<Part>,
}

/// The template has escaped every value.
impl HtmlSafe for SheetParts {}

/// One part of a [`Sheet`].
pub(super) enum Part {
    State {
        colour: &'static str,
        name: &'static str,
        meaning: &'static str,
    },
    Heading(String),
    Text(String),
    /// A text in bold type.
    Strong(String),
    /// A text that stands out.
    Note(String),
    Facts(Vec<Fact>),
    /// Links that look like buttons.
    Links(Vec<Link>),
    /// Links to a file, and to its translations.
    Downloads(Vec<Link>),
    Table(Table),
    Form(Form),
    /// A button that records a step, and sends no fields.
    Tick {
        id: &'static str,
        action: String,
        button: &'static str,
    },
    /// The button that asks for a passkey's signature.
    Sign {
        ticket: String,
        asked: PasskeyForm,
        button: &'static str,
    },
    Letter(Editor),
}

pub(super) struct Link {
    /// The target, or an empty string for a table cell that is not a link.
    pub(super) url: String,
    pub(super) text: String,
}

pub(super) struct Table {
    pub(super) columns: Vec<&'static str>,
    pub(super) rows: Vec<Row>,
}

/// A table row. It has one value for each column after the first.
pub(super) struct Row {
    pub(super) first: Link,
    pub(super) values: Vec<Value>,
}

pub(super) struct Form {
    pub(super) method: &'static str,
    pub(super) action: String,
    pub(super) hidden: Vec<(&'static str, String)>,
    pub(super) fields: Vec<Field>,
    pub(super) buttons: Vec<Button>,
}

pub(super) struct Button {
    pub(super) text: &'static str,
    pub(super) colour: &'static str,
    /// The value that the button submits as the field `action`, if it is not empty.
    pub(super) value: &'static str,
}

impl Link {
    pub(super) fn plain(text: impl ToString) -> Self {
        Self {
            url: String::new(),
            text: text.to_string(),
        }
    }
}

impl Form {
    /// Creates a form that is posted to `path`, and has one button.
    pub(super) fn new(visit: &Visit, path: &str, fields: Vec<Field>, button: Text) -> Self {
        Self {
            method: "post",
            action: visit.console.address(path),
            hidden: Vec::new(),
            fields,
            buttons: vec![Button {
                text: visit.say(button),
                colour: "yes",
                value: "",
            }],
        }
    }

    fn has_files(&self) -> bool {
        self.fields.iter().any(|field| field.kind == "file")
    }
}

/// Creates a link to a page of this console.
pub(super) fn link(visit: &Visit, path: &str, text: impl ToString) -> Link {
    Link {
        url: visit.console.address(path),
        text: text.to_string(),
    }
}

impl Sheet {
    pub(super) fn new(visit: &Visit, title: Text) -> Self {
        Self {
            shell: Shell::for_visit(visit, visit.say(title)),
            back: None,
            heading: visit.say(title).to_owned(),
            banner: None,
            problem: visit.say(forms::PROBLEM),
            errors: Vec::new(),
            parts: Vec::new(),
        }
    }

    /// Starts a page that links back to `parent`.
    pub(super) fn below(visit: &Visit, title: Text, parent: &str) -> Self {
        Self {
            back: Some(link(visit, parent, visit.say(forms::BACK))),
            ..Self::new(visit, title)
        }
    }

    pub(super) fn add(&mut self, part: Part) {
        if let Part::Form(form) = &part {
            self.errors.extend(form.fields.iter().filter_map(|field| {
                // A group of check boxes has no single input to link to.
                let suffix = if field.is_many { "-error" } else { "" };
                Some(Link {
                    url: format!("#{}{suffix}", field.name),
                    text: field.error.clone()?,
                })
            }));
        }
        self.parts.push(part);
    }

    pub(super) fn subheading(&mut self, text: impl Into<String>) {
        self.add(Part::Heading(text.into()));
    }

    pub(super) fn text(&mut self, text: impl Into<String>) {
        self.add(Part::Text(text.into()));
    }

    pub(super) fn note(&mut self, text: impl Into<String>) {
        self.add(Part::Note(text.into()));
    }

    pub(super) fn table(&mut self, visit: &Visit, columns: &[Text], rows: Vec<Row>) {
        let columns = columns.iter().map(|column| visit.say(*column)).collect();
        self.add(Part::Table(Table { columns, rows }));
    }

    /// Returns the last part, if that is a form.
    pub(super) fn last_form(&mut self) -> Option<&mut Form> {
        match self.parts.last_mut()? {
            Part::Form(form) => Some(form),
            _ => None,
        }
    }

    pub(super) fn into_parts(self) -> SheetParts {
        SheetParts {
            shell: self.shell,
            parts: self.parts,
        }
    }

    /// Renders the page, with status 422 if one of its forms has an error.
    pub(super) fn show(self) -> Response {
        if self.errors.is_empty() {
            return page(&self);
        }
        (StatusCode::UNPROCESSABLE_ENTITY, page(&self)).into_response()
    }
}

/// Returns a response that the browser saves as a file. `name` must need no escaping.
pub(super) fn attachment(name: &str, kind: &str, contents: Vec<u8>) -> Response {
    let headers = [
        (CONTENT_TYPE, kind.to_owned()),
        (
            CONTENT_DISPOSITION,
            format!("attachment; filename=\"{name}\""),
        ),
    ];
    (headers, contents).into_response()
}

/// The values of a form's fields, and the errors that were found in them.
#[derive(Default)]
pub(super) struct FormInput {
    values: Vec<(String, String)>,
    errors: Vec<(String, Text)>,
}

impl FormInput {
    pub(super) fn new(values: Vec<(String, String)>) -> Self {
        Self {
            values,
            errors: Vec::new(),
        }
    }

    pub(super) fn set(&mut self, name: &str, value: impl ToString) {
        self.values.push((name.to_owned(), value.to_string()));
    }

    /// Returns whether the form has a field, which may be empty.
    pub(super) fn has(&self, name: &str) -> bool {
        self.values.iter().any(|(key, _)| key == name)
    }

    /// Returns the non-empty lines of all fields with this name.
    pub(super) fn lines(&self, name: &str) -> Vec<&str> {
        self.values
            .iter()
            .filter(|(key, _)| key == name)
            .flat_map(|(_, value)| value.lines())
            .map(str::trim)
            .filter(|line| !line.is_empty())
            .collect()
    }

    /// Returns a field's value on one line.
    pub(super) fn text(&self, name: &str) -> String {
        self.lines(name).join(" ")
    }

    pub(super) fn reject(&mut self, name: &str, error: Text) {
        self.errors.push((name.to_owned(), error));
    }

    /// Parses a field with `read`, and notes `error` if that fails.
    pub(super) fn check<T>(
        &mut self,
        name: &str,
        error: Text,
        read: impl FnOnce(String) -> Option<T>,
    ) -> Option<T> {
        let value = read(self.text(name));
        if value.is_none() {
            self.reject(name, error);
        }
        value
    }

    pub(super) fn is_valid(&self) -> bool {
        self.errors.is_empty()
    }

    /// Builds a field for one line of text, with its value and its error.
    pub(super) fn field(&self, visit: &Visit, name: &str, [label, hint]: [Text; 2]) -> Field {
        let error = self.errors.iter().find(|(key, _)| key == name);
        Field {
            error: error.map(|(_, error)| visit.say(*error).to_owned()),
            ..Field::typed(
                name,
                visit.say(label),
                visit.say(hint),
                "text",
                self.text(name),
            )
        }
    }

    /// Builds a field with one value on each line.
    pub(super) fn list(&self, visit: &Visit, name: &str, texts: [Text; 2]) -> Field {
        Field {
            is_list: true,
            value: self.lines(name).join("\n"),
            ..self.field(visit, name, texts)
        }
    }

    /// Builds a field for choosing one of `options`, which are pairs of value and label.
    pub(super) fn choice<W: ToString, T: ToString>(
        &self,
        visit: &Visit,
        name: &str,
        texts: [Text; 2],
        options: impl IntoIterator<Item = (W, T)>,
    ) -> Field {
        let chosen = self.lines(name);
        let option = |(word, text): (W, T)| {
            let word = word.to_string();
            let is_chosen = chosen.contains(&word.as_str());
            Choice::new(word, text, is_chosen)
        };
        Field {
            options: options.into_iter().map(option).collect(),
            ..self.field(visit, name, texts)
        }
    }
}
