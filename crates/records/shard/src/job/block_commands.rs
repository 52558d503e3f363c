//! Reads the blocks out of the commands that store them. Blocks are most of a Raft log's bytes, so
//! they are read in place, and do not become a [`Job`](crate::job::Job).
//!
//! Each of the five earlier commands stands for a list with one block.

use std::sync::LazyLock;

use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::Rank;
use bailiwick_types::{CommandKey, Name, codec};

use crate::compat::unknown::ShardHead;
use crate::compat::wire::{Command, CommandBody};
use crate::outcome::{BlockStored, Outcome};
use crate::payloads::ListedBlock;
use crate::records::blocks::IncomingBlock;
use crate::rejection::{BlockRejection, Rejection};

/// The bytes with which an encoded [`CommandBody::AppendBlocks`] starts: the variant's number.
static LIST_VARIANT: LazyLock<[u8; 4]> = LazyLock::new(|| {
    let encoded = codec::encode(&CommandBody::AppendBlocks(Vec::new())).unwrap_or_default();
    *encoded
        .first_chunk()
        .expect("a variant starts with its number")
});

/// A [`CommandBody::AppendBlocks`] whose blocks point into the encoded command.
pub(crate) struct ListCommand<'a> {
    pub(crate) salt: [u8; 32],
    pub(crate) by: Name,
    pub(crate) blocks: Vec<ListedBlock<&'a [u8]>>,
}

impl<'a> ListCommand<'a> {
    /// Returns `None` for a command of another kind, or a malformed one.
    pub(crate) fn decode(command: &'a [u8]) -> Option<Self> {
        let ((_, salt, by), body): (ShardHead, _) = codec::decode_start(command).ok()?;
        let blocks = codec::decode_borrowed(body.strip_prefix(&*LIST_VARIANT)?).ok()?;
        Some(Self { salt, by, blocks })
    }
}

impl Command {
    /// Returns whether an encoded command stores blocks of records. It reads no list of blocks.
    pub fn has_blocks(command: &[u8]) -> bool {
        codec::decode_start::<(CommandKey, [u8; 32], &str)>(command)
            .is_ok_and(|(_, body)| body.starts_with(&*LIST_VARIANT))
            || codec::decode::<Self>(command).is_ok_and(|command| command.body.is_block())
    }
}

impl<'a> TryFrom<&ListedBlock<&'a [u8]>> for IncomingBlock<'a> {
    type Error = BlockRejection;

    fn try_from(block: &ListedBlock<&'a [u8]>) -> Result<Self, BlockRejection> {
        let numbers = block.numbers.as_chunks::<4>();
        let ranks = block.ranks.as_chunks::<{ Rank::BYTES }>();
        let ((numbers, []), (ranks, [])) = (numbers, ranks) else {
            let reason = "the last number tag or rank is incomplete".to_owned();
            return Err(BlockRejection::Malformed { reason });
        };
        Ok(Self {
            wire: block.wire,
            contents: Some(block.contents),
            numbers: numbers.iter().copied().map(NumberTag).collect(),
            ranks: ranks.iter().map(|rank| Rank::from_bytes(rank)).collect(),
            may_have_tokens: true,
        })
    }
}

/// Returns the block of a command that stores exactly one, or `None` for any other command.
pub(crate) fn single_block(body: &CommandBody) -> Option<IncomingBlock<'_>> {
    let (wire, contents, numbers, ranks): (_, _, &[NumberTag], &[Rank]) = match body {
        CommandBody::AppendBlock { block } => (block, None, &[], &[]),
        CommandBody::AppendRecords { block, contents }
        | CommandBody::AppendSearchable { block, contents } => (block, Some(contents), &[], &[]),
        CommandBody::AppendNumbers {
            block,
            contents,
            numbers,
        } => (block, Some(contents), numbers, &[]),
        CommandBody::AppendRanked {
            block,
            contents,
            numbers,
            ranks,
        } => (block, Some(contents), numbers, ranks),
        _ => return None,
    };

    let predates_tokens = matches!(
        body,
        CommandBody::AppendBlock { .. } | CommandBody::AppendRecords { .. }
    );

    Some(IncomingBlock {
        wire,
        contents: contents.map(|contents| &contents[..]),
        numbers: numbers.to_vec(),
        ranks: ranks.to_vec(),
        may_have_tokens: !predates_tokens,
    })
}

/// Returns the outcome of a command with one block, given the results of its list.
pub(crate) fn single_outcome(mut results: Vec<Result<BlockStored, Rejection>>) -> Outcome {
    let result = results.pop().unwrap_or(Err(Rejection::Malformed));
    result.map_or_else(Outcome::Rejected, Outcome::BlockStored)
}
