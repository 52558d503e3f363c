//! Parses XML into a tree of elements. DTDs and all but the five predefined entities are rejected,
//! and the depth and number of elements are limited. The sender may choose any namespace prefixes,
//! so names are normalised to the prefixes of ETSI's JSON encoding.

use quick_xml::events::attributes::Attribute;
use quick_xml::events::{BytesDecl, BytesRef, BytesStart, Event};
use quick_xml::name::{LocalName, NamespaceResolver, QName, ResolveResult};
use quick_xml::{Reader, XmlVersion};

use crate::element::{Count, ELEMENTS, Element, TooMuch};
use crate::error::ReadError;

/// The maximum nesting depth. ETSI's messages need 15.
const DEPTH: usize = 64;
/// The maximum number of namespaces that one element may declare. ETSI's messages have about a
/// dozen. The limit bounds the cost of resolving a name, which searches all declarations in scope.
const NAMESPACES: usize = 64;

/// The name of the root element of an ETSI TS 103 120 message.
pub(crate) const MESSAGE: &str = "HI1Message";

const SCHEMA_INSTANCE: &str = "http://www.w3.org/2001/XMLSchema-instance";

/// Parses XML text into a tree of elements.
///
/// # Errors
/// Returns [`ReadError::Unreadable`] with the line and the reason.
pub(crate) fn parse(text: &str) -> Result<Element, ReadError> {
    let mut resolver = NamespaceResolver::default();
    resolver.set_max_namespace_bindings(NAMESPACES * DEPTH);

    let mut tree = Tree {
        reader: Reader::from_str(text),
        resolver,
        text,
        is_ascii: text.is_ascii(),
        open: Vec::new(),
        root: None,
        count: Count::default(),
    };
    while tree.take_event()? {}

    tree.root
        .take()
        .filter(|_| tree.open.is_empty())
        .ok_or_else(|| tree.wrong("the file ends before its first element does"))
}

/// Returns the normalised name for `local` in `namespace`: `task:Value` if the namespace is known,
/// and otherwise `{namespace}Value`.
pub(crate) fn short_name(namespace: &str, local: &str) -> String {
    match prefix_of(namespace) {
        Some(prefix) => format!("{prefix}{local}"),
        None => format!("{{{namespace}}}{local}"),
    }
}

/// Returns whether a name without its prefix is free of the signs that would let it pass for an
/// attribute, or for a name of another namespace.
pub(crate) fn is_local_name(local: &str) -> bool {
    !local.contains([':', '@', '{', '}'])
}

/// Returns the prefix that the JSON encoding of TS 103 120 uses for a namespace. The year in a
/// namespace only identifies the schema version, and is ignored.
fn prefix_of(namespace: &str) -> Option<&'static str> {
    if namespace == "http://www.w3.org/2000/09/xmldsig#" {
        return Some("ds:");
    }
    if namespace.starts_with("http://uri.etsi.org/03280/common/") {
        return Some("etsi:");
    }

    let module = namespace.strip_prefix("http://uri.etsi.org/03120/common/")?;
    match module.rsplit('/').next()? {
        "Core" => Some(""),
        "Common" => Some("common:"),
        "Authorisation" => Some("auth:"),
        "Task" => Some("task:"),
        "Document" => Some("doc:"),
        "Notification" => Some("notification:"),
        "Delivery" => Some("delivery:"),
        "TrafficPolicy" => Some("tp:"),
        "IRIPolicy" => Some("iri:"),
        "Destination" => Some("dest:"),
        "Encryption" => Some("encryption:"),
        _ => None,
    }
}

struct Tree<'a> {
    reader: Reader<&'a [u8]>,
    /// The namespaces that the open elements declare.
    resolver: NamespaceResolver,
    text: &'a str,
    /// Whether the whole XML text is ASCII. It is computed once, because it is checked for each
    /// `<?xml ?>` declaration, and a file can have any number of those.
    is_ascii: bool,
    open: Vec<Element>,
    root: Option<Element>,
    count: Count,
}

impl Tree<'_> {
    fn wrong(&self, reason: impl std::fmt::Display) -> ReadError {
        let at = usize::try_from(self.reader.buffer_position()).unwrap_or(usize::MAX);
        let text = self.text.as_bytes();
        let read = text.get(..at).unwrap_or(text);
        let line = read.iter().filter(|byte| **byte == b'\n').count() + 1;
        ReadError::Unreadable(format!("invalid XML: line {line}: {reason}"))
    }

    /// Processes the next XML event. Returns `false` at the end of the file.
    fn take_event(&mut self) -> Result<bool, ReadError> {
        let event = self.reader.read_event();
        match event.map_err(|error| self.wrong(error))? {
            Event::Decl(declaration) => self.check_encoding(&declaration)?,
            Event::DocType(_) => return Err(self.wrong("a document type (DTD) is not accepted")),
            Event::Start(start) => self.begin(&start)?,
            Event::Empty(start) => {
                self.begin(&start)?;
                self.end();
            }
            Event::End(_) => self.end(),
            Event::Text(text) => self.add_text(&text.xml10_content())?,
            Event::CData(text) => self.add_text(&text.xml10_content())?,
            Event::GeneralRef(reference) => {
                let character = self.resolve(&reference)?;
                self.add_text(character.encode_utf8(&mut [0; 4]))?;
            }
            Event::Comment(_) | Event::PI(_) => {}
            Event::Eof => return Ok(false),
        }

        Ok(true)
    }

    /// Rejects a declared encoding other than UTF-8, unless the text is pure ASCII. The text has
    /// already been decoded as UTF-8, so other characters would be wrong.
    fn check_encoding(&self, declaration: &BytesDecl<'_>) -> Result<(), ReadError> {
        let encoding = match declaration.encoding() {
            None => return Ok(()),
            Some(encoding) => encoding.map_err(|error| self.wrong(error))?,
        };
        if encoding.eq_ignore_ascii_case("utf-8") || self.is_ascii {
            Ok(())
        } else {
            Err(self.wrong("it declares another encoding than UTF-8"))
        }
    }

    fn begin(&mut self, start: &BytesStart<'_>) -> Result<(), ReadError> {
        if self.open.is_empty() && self.root.is_some() {
            return Err(self.wrong("a second element after the first has ended"));
        }
        if self.open.len() == DEPTH {
            return Err(self.wrong(format!("elements are nested more than {DEPTH} deep")));
        }

        self.check_attributes(start)?;
        let declared = self.resolver.push(start);
        declared.map_err(|error| self.wrong(error))?;

        let (namespace, local) = self.resolver.resolve_element(start.name());
        let name = self.name(namespace, local)?;
        self.within_limits(self.count.add(&name))?;

        let mut element = Element::new(name, "");
        for attribute in start.attributes() {
            let attribute = attribute.map_err(|error| self.wrong(error))?;
            self.take_attribute(&attribute, &mut element)?;
        }

        self.open.push(element);
        Ok(())
    }

    /// Rejects a tag with a malformed or repeated attribute, or with too many. This must come
    /// before the resolver reads the tag, because it searches all attributes for each repetition.
    fn check_attributes(&self, start: &BytesStart<'_>) -> Result<(), ReadError> {
        let mut namespaces = 0;
        for (index, attribute) in start.attributes().enumerate() {
            let attribute = attribute.map_err(|error| self.wrong(error))?;
            if attribute.key.as_namespace_binding().is_some() {
                namespaces += 1;
            }

            if namespaces > NAMESPACES {
                let reason = format!("an element declares more than {NAMESPACES} namespaces");
                return Err(self.wrong(reason));
            }
            if index > ELEMENTS + NAMESPACES {
                return Err(self.wrong(TooMuch::Values));
            }
        }

        Ok(())
    }

    /// Adds an attribute as a child named `@name`. Namespace declarations and schema locations are
    /// skipped, and `xsi:type` sets the element's type.
    fn take_attribute(
        &self,
        attribute: &Attribute<'_>,
        element: &mut Element,
    ) -> Result<(), ReadError> {
        if attribute.key.as_namespace_binding().is_some() {
            return Ok(());
        }

        let resolver = &self.resolver;
        let value = attribute
            .normalized_value(XmlVersion::Implicit1_0)
            .map_err(|error| self.wrong(error))?;

        let (namespace, local) = resolver.resolve_attribute(attribute.key);
        if namespace == ResolveResult::Bound(quick_xml::name::Namespace(SCHEMA_INSTANCE)) {
            match local.as_ref() {
                // Two prefixes may stand for the same namespace.
                "type" if element.kind.is_some() => {
                    return Err(self.wrong("an element has two types"));
                }
                "type" => {
                    let (namespace, local) = resolver.resolve(QName(value.trim()), true);
                    let kind = self.name(namespace, local)?;
                    self.within_limits(self.count.add_name(&kind))?;
                    element.kind = Some(kind);
                    return Ok(());
                }
                "schemaLocation" | "noNamespaceSchemaLocation" => {
                    return self.within_limits(self.count.add(""));
                }
                _ => {}
            }
        }

        let name = match namespace {
            ResolveResult::Unbound => self.local_name(local)?.to_owned(),
            bound => self.name(bound, local)?,
        };
        self.within_limits(self.count.add(&name))?;
        element.push(Element::new(format!("@{name}"), value));
        Ok(())
    }

    fn name(
        &self,
        namespace: ResolveResult<'_>,
        local: LocalName<'_>,
    ) -> Result<String, ReadError> {
        let local = self.local_name(local)?;
        match namespace {
            ResolveResult::Bound(namespace) => Ok(short_name(namespace.into_inner(), local)),
            ResolveResult::Unbound => Ok(format!("{{}}{local}")),
            ResolveResult::Unknown(_) => {
                Err(self.wrong(format!("the prefix of {local} is not declared")))
            }
        }
    }

    fn local_name<'n>(&self, local: LocalName<'n>) -> Result<&'n str, ReadError> {
        let local = local.into_inner();
        if !is_local_name(local) {
            return Err(self.wrong("a name has a sign that XML does not allow"));
        }
        Ok(local)
    }

    fn within_limits(&self, counted: Result<(), TooMuch>) -> Result<(), ReadError> {
        counted.map_err(|much| self.wrong(much))
    }

    fn add_text(&mut self, text: &str) -> Result<(), ReadError> {
        match self.open.last_mut() {
            Some(element) => element.push_text(text),
            None if text.trim().is_empty() => {}
            None => return Err(self.wrong("text outside the first element")),
        }
        Ok(())
    }

    fn resolve(&self, reference: &BytesRef<'_>) -> Result<char, ReadError> {
        let character = reference.resolve_char_ref();
        if let Some(character) = character.map_err(|error| self.wrong(error))? {
            return Ok(character);
        }
        match &reference[..] {
            "amp" => Ok('&'),
            "lt" => Ok('<'),
            "gt" => Ok('>'),
            "apos" => Ok('\''),
            "quot" => Ok('"'),
            _ => Err(self.wrong("entities are not accepted")),
        }
    }

    fn end(&mut self) {
        let Some(mut element) = self.open.pop() else {
            return;
        };
        self.resolver.pop();
        element.trim();
        match self.open.last_mut() {
            Some(parent) => parent.push(element),
            None => self.root = Some(element),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Scanning the whole text for each `<?xml ?>` declaration would take most of an hour in this
    /// test, and days for a file of the maximum size.
    #[test]
    fn repeated_declarations_take_linear_time() {
        let text = r#"<?xml version="1.0" encoding="ascii"?>"#.repeat(200_000) + "<a/>";
        let (sender, parsed) = std::sync::mpsc::channel();
        std::thread::spawn(move || sender.send(parse(&text).is_ok()));
        let patience = std::time::Duration::from_mins(2);
        assert_eq!(parsed.recv_timeout(patience), Ok(true));
    }

    #[test]
    fn prefixes_and_layout_do_not_matter() {
        let text = r#"<?xml version="1.0" encoding="UTF-8"?><!-- a note -->
            <c:HI1Message xmlns:c="http://uri.etsi.org/03120/common/2019/10/Core"
                xmlns:t="http://uri.etsi.org/03120/common/2020/09/Task"
                xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">
              <c:HI1Object xsi:type="t:LDTaskObject"><t:Reference> a &amp; <![CDATA[<b>]]>&#x21; </t:Reference>
              <new xmlns="urn:x" since="2027"/></c:HI1Object></c:HI1Message>"#;
        let root = parse(text).expect("XML");
        assert_eq!(root.name, "HI1Message");
        let object = root.child("HI1Object").expect("an object");
        assert_eq!(object.kind.as_deref(), Some("task:LDTaskObject"));
        assert_eq!(object.text_of("task:Reference"), Some("a & <b>!"));
        let new = object
            .child("{urn:x}new")
            .expect("kept under its namespace");
        assert_eq!(new.text_of("@since"), Some("2027"));
    }

    fn declarations(count: usize) -> String {
        (0..count).map(|at| format!(" xmlns:p{at}='p'")).collect()
    }

    #[test]
    fn every_level_may_declare_its_namespaces_again() {
        let start = format!("<a{}>", declarations(NAMESPACES));
        let text = start.repeat(DEPTH) + &"</a>".repeat(DEPTH);
        assert_eq!(parse(&text).expect("XML").name, "{}a");
    }

    #[test]
    fn unsafe_or_malformed_xml_is_rejected_with_its_line() {
        let deep = format!("{}{}", "<a>".repeat(100), "</a>".repeat(100));
        let many = format!("<a>{}</a>", "<b/>".repeat(ELEMENTS));

        // Each child's name repeats the whole namespace, so this 44 kB file would expand to 40 MB.
        let space = "x".repeat(4096);
        let children = "<b/>".repeat(10_000);
        let large = format!("<a xmlns='{space}'>{children}</a>");
        let declared = format!("<a{}/>", declarations(NAMESPACES + 1));
        let attributes = |count| -> String { (0..count).map(|at| format!(" a{at}=''")).collect() };
        let crowded = format!("<a xmlns='p'{}/>", attributes(2 * ELEMENTS));

        // The resolver would complain about the namespace, after it has searched for each copy.
        let copies = " a999=''".repeat(1000);
        let repeated = format!("<a{}{copies} xmlns:xml='p'/>", attributes(1000));
        let schema = format!("xmlns:i='{SCHEMA_INSTANCE}' xmlns:j='{SCHEMA_INSTANCE}'");
        let typed_twice = format!("<a {schema} i:type='b' j:type='c'/>");
        let child = "<b i:schemaLocation='' j:schemaLocation=''/>";
        let located = format!("<a {schema}>{}</a>", child.repeat(ELEMENTS / 2));
        for (text, reason) in [
            (
                "<!DOCTYPE a [<!ENTITY b 'c'>]>\n<a>&b;</a>",
                "line 1: a document type",
            ),
            ("<a>\n&b;</a>", "line 2: entities are not accepted"),
            ("<a><b></a>", "line 1"),
            ("<a>", "ends before"),
            ("<a/><a/>", "a second element"),
            ("<a/>b", "text outside"),
            ("<x:a/>", "the prefix of a is not declared"),
            (
                "<?xml version='1.0' encoding='ISO-8859-1'?><a>\u{e9}</a>",
                "another encoding",
            ),
            (&deep, "64 deep"),
            (&many, "more than 20000"),
            (&large, "names with more than"),
            (&declared, "line 1: an element declares more than 64"),
            (&crowded, "more than 20000"),
            (&repeated, "duplicated attribute"),
            (&typed_twice, "two types"),
            (&located, "more than 20000"),
            ("<c:task:Value xmlns:c='p'/>", "a name has a sign"),
            ("<a><@b/></a>", "a name has a sign"),
            ("<a {x}b='1'/>", "a name has a sign"),
            (
                "<a><b xmlns:x='p'/><x:c/></a>",
                "the prefix of c is not declared",
            ),
            ("<", "line 1"),
        ] {
            let refused = parse(text).expect_err(reason).to_string();
            assert!(refused.contains(reason), "{refused}");
        }
    }
}
