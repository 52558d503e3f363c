//! Writes small TIFF faxes.

/// Returns a fax with a page for each value of TIFF's field `Compression`. Whatever that value
/// says, each page is coded in Group 4, whose value is 4, and has 8 by 8 white pixels.
pub fn white_pages(compressions: &[u32]) -> Vec<u8> {
    // The pages share the strip at offset 8. Each of its bits says that a row is like the one
    // above.
    let mut file = b"II*\0\x0a\0\0\0\xff\0".to_vec();
    for (page, compression) in (1..).zip(compressions) {
        let fields = [(256, 8), (257, 8), (259, *compression), (273, 8), (279, 1)];
        file.extend((fields.len() as u16).to_le_bytes());
        for (tag, value) in fields {
            let one_long_integer = [4, 0, 1, 0, 0, 0];
            file.extend(u16::to_le_bytes(tag));
            file.extend(one_long_integer);
            file.extend(value.to_le_bytes());
        }

        let is_last = page == compressions.len();
        let next = if is_last { 0 } else { file.len() as u32 + 4 };
        file.extend(next.to_le_bytes());
    }

    file
}
