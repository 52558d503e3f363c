//! A tree of named values that represents an XML, JSON or TOML file, and tracks which values have
//! been read. Values that the parser for an order never reads are reported as not understood, so
//! nothing is silently dropped.

use std::cell::Cell;
use std::collections::BTreeMap;

use crate::error::ReadError;
use crate::received::Said;

/// The maximum number of elements in a file. This is about twice the size of an order for 256
/// accounts, each in a task with 40 elements.
pub(crate) const ELEMENTS: usize = 20_000;
/// The maximum total size of all element names, and separately of all paths, in bytes. It allows
/// 800 bytes per element, while the longest real messages need 200. Without it, one long name or
/// namespace would be copied into every value below it.
const NAME_BYTES: usize = 16 << 20;

/// A size limit that a file exceeds. Without these limits, a file of a few megabytes could exhaust
/// the memory or take minutes to parse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum TooMuch {
    /// The file has too many elements.
    #[error("more than {} values", ELEMENTS)]
    Values,
    /// The names or paths of the elements are too long in total.
    #[error("field names with more than {} bytes in all", NAME_BYTES)]
    Names,
}

/// Whether and how a value has been read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mark {
    /// The value has not been read.
    Unread,
    /// The value was understood, or is known and kept verbatim.
    Read,
    /// The value is left out of the clerk's summary of the order file, because it is empty or is
    /// stored elsewhere, as an attached document's contents are.
    Elsewhere,
}

/// A single value or a group of values. A repeated XML element, and a list in JSON or TOML, become
/// several elements with the same name.
#[derive(Debug)]
pub(crate) struct Element {
    /// The normalised name, such as `task:Value`, regardless of the sender's prefix. A name in an
    /// unknown namespace is written `{namespace}Value`.
    pub(crate) name: String,
    /// The element's path in the file. It is set by [`Element::placed`] once the tree is complete.
    pub(crate) path: String,
    /// The type that the element declares with `xsi:type`, normalised like a name.
    pub(crate) kind: Option<String>,
    text: String,
    children: Vec<Element>,
    mark: Cell<Mark>,
}

impl Element {
    pub(crate) fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            path: String::new(),
            kind: None,
            text: text.into(),
            children: Vec::new(),
            mark: Cell::new(Mark::Unread),
        }
    }

    pub(crate) fn push(&mut self, child: Element) {
        self.children.push(child);
    }

    /// Returns the only child if it is called `name`, and otherwise the element itself.
    pub(crate) fn unwrapped(mut self, name: &str) -> Self {
        let is_wrapped = matches!(self.children.as_slice(), [only] if only.name == name);
        if is_wrapped {
            self.children.swap_remove(0)
        } else {
            self
        }
    }

    pub(crate) fn push_text(&mut self, text: &str) {
        self.text.push_str(text);
    }

    /// Removes leading and trailing whitespace, which in XML is only layout.
    pub(crate) fn trim(&mut self) {
        self.text = self.text.trim().to_owned();
    }

    /// Removes and returns the children, so that the caller can rename them and add them again.
    pub(crate) fn take_children(&mut self) -> Vec<Element> {
        std::mem::take(&mut self.children)
    }

    /// Completes the tree by computing the path of every element.
    ///
    /// # Errors
    /// [`ReadError::Unreadable`] when the paths are too long.
    pub(crate) fn placed(mut self, separator: char) -> Result<Self, ReadError> {
        let mut left = NAME_BYTES;
        self.place_children(separator, &mut left)
            .map_err(|much| ReadError::Unreadable(much.to_string()))?;
        Ok(self)
    }

    /// Computes the paths of all descendants. `left` is the remaining budget for paths, in bytes.
    fn place_children(&mut self, separator: char, left: &mut usize) -> Result<(), TooMuch> {
        let mut counts: BTreeMap<String, (usize, usize)> = BTreeMap::new();
        for child in &self.children {
            counts.entry(child.name.clone()).or_default().0 += 1;
        }

        for child in &mut self.children {
            let length = self.path.len() + child.name.len();
            *left = left.checked_sub(length).ok_or(TooMuch::Names)?;
            let mut path = if self.path.is_empty() {
                child.name.clone()
            } else {
                format!("{}{separator}{}", self.path, child.name)
            };

            if let Some((all, seen)) = counts.get_mut(&child.name)
                && *all > 1
            {
                *seen += 1;
                path.push_str(&format!("[{seen}]"));
            }

            child.path = path;
            child.place_children(separator, left)?;
        }

        Ok(())
    }

    pub(crate) fn children(&self) -> &[Element] {
        &self.children
    }

    /// Returns the first child called `name`. Any second child of that name stays unread. If it
    /// could refer to another subject, use [`Element::single`], which rejects it.
    pub(crate) fn child(&self, name: &str) -> Option<&Element> {
        self.children
            .iter()
            .find(|child| child.name == name)
            .inspect(|found| found.pass_if_empty())
    }

    pub(crate) fn all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Element> {
        self.children
            .iter()
            .filter(move |child| child.name == name)
            .inspect(|found| found.pass_if_empty())
    }

    /// Marks an empty element as handled. The caller looked it up by name, so it is known, and it
    /// has no value to lose.
    fn pass_if_empty(&self) {
        if self.children.is_empty() && self.text.is_empty() {
            self.mark.set(Mark::Elsewhere);
        }
    }

    /// Returns the only child called `name`, if there is any.
    ///
    /// # Errors
    /// Returns [`ReadError::Field`] if there are several.
    pub(crate) fn single(&self, name: &str) -> Result<Option<&Element>, ReadError> {
        let second = self
            .children
            .iter()
            .filter(|child| child.name == name)
            .nth(1);
        match second {
            Some(second) => {
                let reason = "there is a second one, but only one is allowed here";
                Err(ReadError::field(&second.path, reason))
            }
            None => Ok(self.child(name)),
        }
    }

    /// Returns the only child called `name`.
    ///
    /// # Errors
    /// Returns [`ReadError::Field`] if there is no such child, or several.
    pub(crate) fn required(&self, name: &str) -> Result<&Element, ReadError> {
        self.single(name)?.ok_or_else(|| {
            let path = if self.path.is_empty() {
                name.to_owned()
            } else {
                format!("{}/{name}", self.path)
            };
            ReadError::field(path, "missing")
        })
    }

    /// Returns the text without marking it as read.
    pub(crate) fn peek(&self) -> &str {
        &self.text
    }

    /// Returns the text, and marks it as read.
    pub(crate) fn read(&self) -> &str {
        self.mark.set(Mark::Read);
        &self.text
    }

    /// Returns the element's text, and leaves it out of the clerk's summary of the order file,
    /// because the caller stores it elsewhere.
    pub(crate) fn read_elsewhere(&self) -> &str {
        self.mark.set(Mark::Elsewhere);
        &self.text
    }

    /// Reads the text of the child called `name`. Returns `None` if it is missing or empty.
    pub(crate) fn text_of(&self, name: &str) -> Option<&str> {
        self.child(name)
            .map(Element::read)
            .filter(|text| !text.is_empty())
    }

    /// Marks the element and all its descendants as read. Use this for known fields that do not
    /// affect the order.
    pub(crate) fn keep(&self) {
        if self.mark.get() == Mark::Unread {
            self.mark.set(Mark::Read);
        }
        self.children.iter().for_each(Element::keep);
    }

    /// Marks the children with these names, and their descendants, as read.
    pub(crate) fn keep_all(&self, names: &[&str]) {
        let known = |child: &&Element| names.contains(&child.name.as_str());
        self.children.iter().filter(known).for_each(Element::keep);
    }

    /// Returns the values that were read and those that were not, each in file order.
    pub(crate) fn values(&self) -> (Vec<Said>, Vec<Said>) {
        let mut said = Vec::new();
        let mut unread = Vec::new();
        self.collect(&mut said, &mut unread);
        (said, unread)
    }

    fn collect(&self, said: &mut Vec<Said>, unread: &mut Vec<Said>) {
        if self.children.is_empty() || !self.text.is_empty() {
            let value = Said {
                field: self.path.clone(),
                value: self.text.clone(),
            };
            match self.mark.get() {
                Mark::Unread => unread.push(value),
                Mark::Read => said.push(value),
                Mark::Elsewhere => {}
            }
        }
        for child in &self.children {
            child.collect(said, unread);
        }
    }
}

/// Counts elements and name bytes during parsing, so that a small file cannot expand into a huge
/// tree.
#[derive(Default)]
pub(crate) struct Count {
    elements: Cell<usize>,
    name_bytes: Cell<usize>,
}

impl Count {
    /// Counts an element and its name.
    ///
    /// # Errors
    /// Returns [`TooMuch`] if there are too many elements, or their names are too long in total.
    pub(crate) fn add(&self, name: &str) -> Result<(), TooMuch> {
        self.elements.set(self.elements.get() + 1);
        if self.elements.get() <= ELEMENTS {
            self.add_name(name)
        } else {
            Err(TooMuch::Values)
        }
    }

    /// Counts the length of a name without counting an element.
    ///
    /// # Errors
    /// Returns [`TooMuch::Names`] if the names are too long in total.
    pub(crate) fn add_name(&self, name: &str) -> Result<(), TooMuch> {
        self.name_bytes.set(self.name_bytes.get() + name.len());
        if self.name_bytes.get() <= NAME_BYTES {
            Ok(())
        } else {
            Err(TooMuch::Names)
        }
    }
}
