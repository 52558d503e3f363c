//! Rejections of commands about partitions.

use serde::{Deserialize, Serialize};

reasons! {
    /// The reason that a command about partitions is rejected.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum PartitionRejection {
        /// The number of partitions is invalid, differs from the one already set, or comes after
        /// the first session.
        #[error(
            "partitions: the jurisdiction does not have {count}, or their number can no longer be \
             set"
        )]
        Count { count: u16 } => PartitionCount,
        /// The home group cannot receive copied state. Only the other partitions can.
        #[error("this shard is the home group, which takes nothing over from other groups")]
        NotFurther => PartitionNotFurther,
        /// A record's subject belongs to another partition.
        #[error("record {index}: its subject belongs to another partition")]
        Subject { index: u16 } => PartitionSubject,
        /// The root hash of a partition's log does not extend the last one, or is too old to cover
        /// the partition's part of the selection. This happens if another request was logged in the
        /// meantime, and the node then tries again.
        #[error("partition {partition}: its root does not extend the last one, or covers too little")]
        Root { partition: u16 } => PartitionRoot,
        /// A partition's part of a selection belongs to another request or partition, or to an
        /// unknown key period.
        #[error("partition {partition}: its part of the selection belongs to another request")]
        Part { partition: u16 } => PartitionPart,
        /// The parts of the selection do not match, in order, the partitions that have the
        /// request's subjects.
        #[error("parts: they do not belong to exactly the partitions that the scope concerns")]
        Touched => PartitionTouched,
        /// The parts do not make up the selection.
        #[error("parts: together, they are not the whole selection")]
        Whole => PartitionWhole,
        /// A request in a partitioned jurisdiction must come with the parts of its selection.
        #[error("parts: a request in a partitioned jurisdiction must come with its parts")]
        Missing => PartitionPartsMissing,
        /// A partition has selected records of a key period that approvers would now refuse to
        /// open. Its list of records cannot be changed, so the request must be entered again.
        #[error(
            "partition {partition}: its part belongs to a key period that has ended: enter the \
             request again"
        )]
        Spent { partition: u16 } => PartitionSpent,
        /// The command version in force cannot search several partitions.
        #[error(
            "a jurisdiction with several partitions cannot be searched until all vaults are upgraded"
        )]
        Search => PartitionSearch,
        /// The new number of partitions is not higher than the present one, or is above 64.
        #[error("partitions: the jurisdiction has {present}, and cannot grow to {count}: the number can only rise, up to 64")]
        Growth { present: u16, count: u16 } => PartitionCount,
        /// A single group cannot grow while a new policy is waiting.
        #[error("a new policy is waiting: add partitions once it has taken effect or lapsed")]
        PendingPolicy => PartitionCount,
    }
}
