//! The answer to an authority: the opened records, the package that is made of them, its encryption, and the folder in
//! which packages are kept.

pub mod answer;
pub mod deliveries;
pub mod encryption;
pub mod in_force;
pub mod kept_packages;
pub mod lapse;
pub mod opened;
