//! The steps of a legal case, from the order to the answer. The command line, the intake desk and
//! the console call these functions, which return values and print nothing.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! order_file      reading the file of an order
//! order_schema    the JSON schema of an order, which names a wrong field
//! target_line     an address with its port and time, as courts write it
//! time_zone       the zones of an order's times
//! plan            deciding which searches, requests and holds to enter, and where
//! entry_plan      all requests of one entry, and the periods into which they are divided
//! entry           turning an order into a request
//! submission      entering that request at the vaults
//! entered_before  recognising an order that was entered already
//! order_endings   taking an order's ending to its jurisdictions
//! same_case       the requests with one authority and file number
//! search, found   orders that name a phone number or an IP address
//! search_summary  whom a search has found, without the proofs
//! missing_searches  the jurisdictions whose result of a search is missing
//! custody         choosing the jurisdictions that have records of an account
//! lookup          the desk's reply on which accounts have records
//! letter_case     records under a UUID in another letter case
//! review          requests under review, as reviewers and clerks see them
//! standing        what may be said: the missing requests, a final answer, a denial
//! gate            the one way in which anything is written for an authority
//! sources         gathering the facts for that gate
//! tasks           what remains to be done in a case, by whom and by when
//! holds           preserving records from deletion
//! erasure         erasing a user's records at their request
//! register        changing an authority's entry in the register
//! report          building a quarter's transparency report
//! correspondence  the details that letters and answers share
//! cover_note      what intake tells the recipient, who writes the answer
//! call_back       the requests that one call to an authority can cover
//! comparison      the second person whom a "no data" letter needs
//! reading         the wait for the approvers' assessments of a request without records
//! losses          what a restore may have lost, as far as it affects a result
//! retractions     which results a retraction of wrong records affects
//! last_address    where and when an account last used an IP address
//! answer_limits   the retention and the gaps of a search, as far as they affect a result
//! letter          refusing an order, or asking about it
//! disclose        the answer: opened records, packages and their encryption
//! whole_order     the one letter that answers all requests of an order
//! mail            a case's correspondence by e-mail
//! profile         the profile of a person or a service
//! keys, files     the key files and other files that people name
//! ```

pub mod answer_limits;
pub mod call_back;
mod certificate_file;
pub mod comparison;
pub mod confirmations;
pub mod connections;
pub mod correspondence;
pub mod cover_note;
pub mod custody;
mod declared_thefts;
pub mod disclose;
pub mod display_name;
pub mod entered_before;
pub mod entry;
pub mod entry_plan;
pub mod erasure;
pub mod files;
pub mod form_times;
pub mod found;
pub mod further_parts;
pub mod gate;
pub mod holds;
pub mod intake_notes;
pub mod keys;
pub mod last_address;
pub mod letter;
pub mod letter_case;
mod limits;
pub mod link_notes;
pub mod lookup;
pub mod losses;
pub mod mail;
pub mod missing_searches;
pub mod order_endings;
pub mod order_file;
pub mod order_schema;
pub mod plan;
pub mod profile;
pub mod reading;
pub mod register;
pub mod report;
mod request_pages;
pub mod retractions;
pub mod review;
pub mod same_case;
pub mod search;
pub mod search_summary;
pub mod sources;
pub mod standing;
pub mod submission;
mod summary;
pub mod target_line;
pub mod tasks;
mod texts;
pub mod time_zone;
pub mod whole_order;
pub mod yearly_report;

pub use summary::summary as order_summary;
