//! Writes a test message as both XML and JSON, the two encodings of TS 103 120, so that every test
//! covers both.

use serde_json::{Map, Value, json};

/// A single value, or a group of values with an optional declared type.
#[derive(Clone, Debug)]
pub(super) enum Node {
    Text(String),
    Group(Option<&'static str>, Vec<(String, Node)>),
}

pub(super) fn text(name: &str, value: impl ToString) -> (String, Node) {
    (name.to_owned(), Node::Text(value.to_string()))
}

pub(super) fn group(name: &str, children: Vec<(String, Node)>) -> (String, Node) {
    (name.to_owned(), Node::Group(None, children))
}

/// Builds an entry of an ETSI dictionary.
pub(super) fn entry(name: &str, dictionary: &str, value: &str) -> (String, Node) {
    let parts = [
        ("common:Owner", "ETSI"),
        ("common:Name", dictionary),
        ("common:Value", value),
    ];
    group(name, parts.map(|(name, value)| text(name, value)).into())
}

pub(super) fn identifier(format: &str, value: &str) -> (String, Node) {
    let kind = vec![
        text("task:FormatOwner", "ETSI"),
        text("task:FormatName", format),
    ];
    group(
        "task:RequestValue",
        vec![group("task:FormatType", kind), text("task:Value", value)],
    )
}

/// Builds a `CREATE` action for an object of type `kind`.
pub(super) fn create(
    kind: &'static str,
    id: &str,
    mut children: Vec<(String, Node)>,
) -> (String, Node) {
    let common = [
        ("ObjectIdentifier", id),
        ("CountryCode", "DE"),
        ("OwnerIdentifier", "court-7"),
    ];
    children.splice(0..0, common.map(|(name, value)| text(name, value)));
    action(
        "CREATE",
        vec![("HI1Object".to_owned(), Node::Group(Some(kind), children))],
    )
}

pub(super) fn action(verb: &str, children: Vec<(String, Node)>) -> (String, Node) {
    group(
        "ActionRequest",
        vec![text("ActionIdentifier", 0), group(verb, children)],
    )
}

/// Builds a message that contains `actions`.
pub(super) fn message(actions: Vec<(String, Node)>) -> Node {
    let end = |name, id| {
        group(
            name,
            vec![text("CountryCode", "DE"), text("UniqueIdentifier", id)],
        )
    };
    let header = vec![
        end("SenderIdentifier", "court-7"),
        end("ReceiverIdentifier", "messenger"),
        text(
            "TransactionIdentifier",
            "2a1f8ab4-62c1-4f0a-9b0c-6f1f0d6d5a11",
        ),
        text("Timestamp", "2026-12-21T09:30:00.000000+01:00"),
    ];

    let requests = group("RequestPayload", vec![group("ActionRequests", actions)]);
    Node::Group(
        None,
        vec![group("Header", header), group("Payload", vec![requests])],
    )
}

const NAMESPACES: [(&str, &str); 12] = [
    ("", "http://uri.etsi.org/03120/common/2019/10/Core"),
    ("common", "http://uri.etsi.org/03120/common/2016/02/Common"),
    (
        "auth",
        "http://uri.etsi.org/03120/common/2020/09/Authorisation",
    ),
    ("task", "http://uri.etsi.org/03120/common/2020/09/Task"),
    ("doc", "http://uri.etsi.org/03120/common/2020/09/Document"),
    (
        "dest",
        "http://uri.etsi.org/03120/common/2026/07/Destination",
    ),
    (
        "tp",
        "http://uri.etsi.org/03120/common/2022/07/TrafficPolicy",
    ),
    ("iri", "http://uri.etsi.org/03120/common/2026/01/IRIPolicy"),
    (
        "encryption",
        "http://uri.etsi.org/03120/common/2026/01/Encryption",
    ),
    (
        "notification",
        "http://uri.etsi.org/03120/common/2016/02/Notification",
    ),
    ("new", "urn:example:of-another-standard"),
    ("xsi", "http://www.w3.org/2001/XMLSchema-instance"),
];

/// Returns the values of a message that the parser should list. Document contents are excluded,
/// because they are stored separately.
pub(super) fn values(message: &Node) -> Vec<String> {
    match message {
        Node::Text(value) => vec![value.clone()],
        Node::Group(_, children) => children
            .iter()
            .filter(|(name, _)| name != "doc:Contents")
            .flat_map(|(_, child)| values(child))
            .collect(),
    }
}

pub(super) fn xml(message: &Node) -> String {
    let declared = NAMESPACES.map(|(prefix, namespace)| match prefix {
        "" => format!(" xmlns=\"{namespace}\""),
        _ => format!(" xmlns:{prefix}=\"{namespace}\""),
    });
    let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    write_xml("HI1Message", &declared.concat(), message, 0, &mut text);
    text
}

fn write_xml(name: &str, attributes: &str, node: &Node, depth: usize, out: &mut String) {
    let indent = "  ".repeat(depth);
    match node {
        Node::Text(value) => {
            let value = quick_xml::escape::escape(value.as_str());
            out.push_str(&format!("{indent}<{name}>{value}</{name}>\n"));
        }
        Node::Group(kind, children) => {
            let kind = kind.map_or(String::new(), |kind| format!(" xsi:type=\"{kind}\""));
            out.push_str(&format!("{indent}<{name}{attributes}{kind}>\n"));
            for (name, child) in children {
                write_xml(name, "", child, depth + 1, out);
            }
            out.push_str(&format!("{indent}</{name}>\n"));
        }
    }
}

pub(super) fn json(message: &Node) -> String {
    let mut value = to_json(message);
    value["@xmlns"] = json!(NAMESPACES[0].1);
    value.to_string()
}

fn to_json(node: &Node) -> Value {
    let (kind, children) = match node {
        Node::Text(value) => return json!(value),
        Node::Group(kind, children) => (kind, children),
    };

    let mut object = Map::new();
    if let Some(kind) = kind {
        let (prefix, local) = kind.split_once(':').unwrap_or(("", kind));
        let (_, namespace) = NAMESPACES
            .iter()
            .find(|(known, _)| *known == prefix)
            .unwrap();
        object.insert(
            "@xsi:type".to_owned(),
            json!(format!("{{{namespace}}}{local}")),
        );
    }

    for (name, child) in children {
        let value = to_json(child);
        match object.get_mut(name) {
            None => _ = object.insert(name.clone(), value),
            Some(Value::Array(list)) => list.push(value),
            Some(single) => *single = json!([single.clone(), value]),
        }
    }

    Value::Object(object)
}
