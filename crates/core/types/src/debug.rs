//! Custom `Debug` output for types that hold secrets, identify people, or are too large for a log
//! line.

/// Implements `Debug` with a format string, as in `debug_as!(MemberKeys as keys: "MemberKeys({:?},
/// redacted)", keys.name)`.
#[macro_export]
macro_rules! debug_as {
    ($kind:ident $(as $value:ident)?: $($text:tt)+) => {
        impl std::fmt::Debug for $kind {
            fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                $(let $value = self;)?
                write!(formatter, $($text)+)
            }
        }
    };
}
