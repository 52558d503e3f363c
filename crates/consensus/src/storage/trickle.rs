//! Spaces out the checkpoints of groups that receive few records. A checkpoint writes a file for each
//! table and syncs it, however few rows are new. Waiting loses no data, because the write-ahead log
//! keeps the commands until then.

/// Commands of this many bytes are worth a checkpoint. It bounds the memory of each waiting group.
const ENOUGH_BYTES: u64 = 128 << 10;
/// The number of smaller checkpoints that a node writes in one period, over all of its groups.
const CHECKPOINTS_PER_PERIOD: usize = 8;
/// The longest wait, which is two minutes by default.
const MAX_PERIODS: usize = 24;

/// Returns the number of checkpoint periods for which a group keeps the effects of `bytes` of
/// commands in memory, on a node with this many groups.
pub(super) fn checkpoint_periods(bytes: u64, groups: usize) -> u32 {
    if bytes >= ENOUGH_BYTES {
        return 1;
    }
    groups
        .div_ceil(CHECKPOINTS_PER_PERIOD)
        .clamp(1, MAX_PERIODS) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_few_changes_among_many_groups_wait_longer() {
        let periods = |bytes| [0, 8, 64, 1000].map(|groups| checkpoint_periods(bytes, groups));
        assert_eq!(periods(500), [1, 1, 8, 24]);
        assert_eq!(periods(ENOUGH_BYTES), [1; 4]);
    }
}
