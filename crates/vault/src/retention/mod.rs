//! How long records are kept: holds, the deletion of what is due, and its traces on disk.

mod compaction;
mod holds;
mod maintenance;
mod subjects;
