//! Macros for enums whose values appear as fixed strings in files, messages and HTTP responses.

/// Declares an enum in which each variant has a name, and optionally a number.
#[macro_export]
macro_rules! worded_enum {
    ($(#[$meta:meta])* pub enum $name:ident {
        $($(#[$value_meta:meta])* $value:ident $(= $number:literal)? => $word:literal,)+
    }) => {
        $(#[$meta])*
        pub enum $name {
            $($(#[$value_meta])* $value $(= $number)?,)+
        }

        impl $name {
            /// All variants, in declaration order.
            pub const ALL: [Self; [$($word),+].len()] = [$(Self::$value),+];

            /// Returns the variant's name.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$value => $word,)+
                }
            }

            /// Returns the variant with this name.
            pub fn from_word(word: &str) -> Option<Self> {
                Self::ALL.into_iter().find(|variant| variant.as_str() == word)
            }
        }
    };
}

/// Implements the `String` conversions that `#[serde(try_from = "String", into =
/// "String")]` needs, using the type's `FromStr` and `Display`.
#[macro_export]
macro_rules! as_text {
    ($kind:ident) => {
        impl TryFrom<String> for $kind {
            type Error = <Self as std::str::FromStr>::Err;

            fn try_from(text: String) -> Result<Self, Self::Error> {
                text.parse()
            }
        }

        impl From<$kind> for String {
            fn from(value: $kind) -> Self {
                value.to_string()
            }
        }
    };
}

/// Declares an enum of codes, each with its string. An unknown string, such as one from another
/// release, is kept unchanged in `Other`.
#[macro_export]
macro_rules! word_codes {
    ($(#[$doc:meta])* $name:ident, $($(#[$code_doc:meta])* $code:ident = $word:literal,)+) => {
        $(#[$doc])*
        ///
        /// It is encoded as its word, and compares with texts.
        #[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
        #[serde(from = "String", into = "String")]
        pub enum $name {
            $(#[doc = concat!("`", $word, "`.")] $(#[$code_doc])* $code,)+
            /// A code that this build does not know, exactly as it was received.
            Other(String),
        }

        impl $name {
            /// Returns the code's string.
            pub fn as_str(&self) -> &str {
                match self {
                    $(Self::$code => $word,)+
                    Self::Other(word) => word,
                }
            }
        }

        impl From<&str> for $name {
            fn from(word: &str) -> Self {
                match word {
                    $($word => Self::$code,)+
                    _ => Self::Other(word.to_owned()),
                }
            }
        }

        impl From<String> for $name {
            fn from(word: String) -> Self {
                Self::from(word.as_str())
            }
        }

        impl From<$name> for String {
            fn from(code: $name) -> Self {
                code.as_str().to_owned()
            }
        }

        impl std::ops::Deref for $name {
            type Target = str;

            fn deref(&self) -> &str {
                self.as_str()
            }
        }

        impl AsRef<str> for $name {
            fn as_ref(&self) -> &str {
                self.as_str()
            }
        }

        impl PartialEq<str> for $name {
            fn eq(&self, word: &str) -> bool {
                self.as_str() == word
            }
        }

        impl PartialEq<&str> for $name {
            fn eq(&self, word: &&str) -> bool {
                self.as_str() == *word
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                formatter.write_str(self.as_str())
            }
        }
    };
}
