//! The messages with which a console or a program asks a desk for the yearly sheet of the Digital
//! Services Act. `bailiwick_report::yearly` does the counting.

use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_types::Jurisdiction;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Declares a message, and describes its fields in the desk's OpenAPI document.
macro_rules! message {
    (#[doc = $about:literal] $name:ident { $(#[doc = $doc:literal] $field:ident: $kind:ty,)+ }) => {
        #[doc = $about]
        #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
        pub struct $name {
            $(#[doc = $doc] pub $field: $kind,)+
        }

        impl Described for $name {
            const NAME: Option<&'static str> = Some(stringify!($name));

            fn schema(schemas: &mut Schemas) -> Value {
                Object::new($about)
                    $(.field::<$kind>(schemas, stringify!($field), $doc, false))+
                    .finish(false)
            }
        }
    };
}

message! {
    /// Identifies a yearly sheet.
    WantedYear {
        /// The calendar year, which is the current one or one of the three before it.
        year: u32,
        /// The name of the provider's service, for the sheet's column B.
        service: String,
    }
}

message! {
    /// The yearly sheet on member states' orders, with the reasons why it may be incomplete.
    YearlyReport {
        /// Whether the year is over.
        closed: bool,
        /// The number of orders.
        orders: u32,
        /// The number of those orders whose type of case the desk does not know.
        without_case_type: u32,
        /// The number of the year's arrivals that have not been entered, and so are not counted.
        waiting: u32,
        /// The day on which the desk began to keep its facts, unless that was before the year.
        complete_since: Option<String>,
        /// The jurisdictions that are left out, because the desk or the caller does not work there.
        left_out: Vec<Jurisdiction>,
        /// The sheet as CSV.
        csv: String,
    }
}
