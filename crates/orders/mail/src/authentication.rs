//! Parses the value of one `Authentication-Results` header (RFC 8601 section 2.2). The module
//! `headers` decides which of these headers can be trusted.
//!
//! # Security
//! A server repeats the sender's own text in comments and quoted strings, so no character in those
//! separates anything.

/// One header's name of its server, and its results.
pub(crate) struct AuthenticationResults {
    /// The header's first word. If the server writes no name, it is the first result.
    pub(crate) first_word: String,
    /// The keys and values between each two semicolons. The first key is the method.
    results: Vec<Vec<(String, String)>>,
}

/// The result of a DMARC check.
pub(crate) struct DmarcResult {
    /// A word such as `pass`.
    pub(crate) outcome: String,
    /// The domain that was checked, if the header names it.
    pub(crate) domain: Option<String>,
}

impl AuthenticationResults {
    pub(crate) fn parse(value: &str) -> Self {
        let mut rest = skip_comments(value);
        let (first_word, _) = split_word(rest, &[';']);
        let mut results = Vec::new();
        let mut pairs = Vec::new();

        let mut key = String::new();
        while !rest.is_empty() {
            let word;
            if let Some(after) = rest.strip_prefix(';') {
                results.push(std::mem::take(&mut pairs));
                key.clear();
                rest = after;
            } else if let Some(after) = rest.strip_prefix('=') {
                (word, rest) = split_word(skip_comments(after), &[';']);
                pairs.push((std::mem::take(&mut key), word));
            } else {
                (word, rest) = split_word(rest, &[';', '=']);
                // There can be spaces within `header.from` and `dmarc/1`.
                if !key.ends_with(['.', '/']) && !word.starts_with(['.', '/']) {
                    key.clear();
                }
                key.push_str(&word);
            }

            rest = skip_comments(rest);
        }

        results.push(pairs);
        Self {
            first_word,
            results,
        }
    }

    /// Returns the first DMARC result.
    pub(crate) fn dmarc(&self) -> Option<DmarcResult> {
        self.results.iter().find_map(|pairs| {
            let ((method, outcome), properties) = pairs.split_first()?;
            let from = properties.iter().find(|(key, _)| key == "header.from");
            (method.split('/').next() == Some("dmarc")).then(|| DmarcResult {
                outcome: outcome.clone(),
                // The value can be a whole address.
                domain: from.and_then(|(_, from)| from.rsplit('@').next().map(str::to_owned)),
            })
        })
    }
}

/// Removes the white space and the comments at the start of a text.
pub(crate) fn skip_comments(text: &str) -> &str {
    let mut depth = 0_usize;
    let mut letters = text.char_indices();
    while let Some((at, letter)) = letters.next() {
        match letter {
            '(' => depth += 1,
            ')' if depth > 0 => depth -= 1,
            '\\' if depth > 0 => _ = letters.next(),
            _ if depth > 0 || letter.is_whitespace() => {}
            _ => return &text[at..],
        }
    }
    ""
}

/// Returns the word at the start of a text without its quotes, and the text after it. The word ends
/// at white space, at a comment, or at one of `ends`.
pub(crate) fn split_word<'a>(text: &'a str, ends: &[char]) -> (String, &'a str) {
    let mut word = String::new();
    let mut is_quoted = false;
    let mut letters = text.char_indices();
    while let Some((at, letter)) = letters.next() {
        let is_end = letter.is_whitespace() || letter == '(' || ends.contains(&letter);
        match letter {
            '"' => is_quoted = !is_quoted,
            '\\' => word.extend(letters.next().map(|(_, escaped)| escaped)),
            _ if is_end && !is_quoted => return (word, &text[at..]),
            _ => word.push(letter),
        }
    }
    (word, "")
}
