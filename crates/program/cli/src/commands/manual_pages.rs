//! `bailiwick manual-pages`: writes a manual page for every command, for those who build packages.

use std::path::Path;

use bailiwick_daemon::failure::{Failure, WithRemedy};
use clap::CommandFactory;

use super::Arguments;

/// Writes the pages into `folder`, and creates that if it is missing.
pub(super) fn run(folder: &Path) -> Result<(), Failure> {
    std::fs::create_dir_all(folder)
        .and_then(|()| clap_mangen::generate_to(Arguments::command(), folder))
        .or_usage(
            format!("cannot write the manual pages into {}", folder.display()),
            "give a folder that you may write to",
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_visible_command_gets_a_page_with_its_options() {
        let folder = tempfile::tempdir().expect("a folder");
        let pages = folder.path().join("man1");
        run(&pages).expect("the pages are written");
        let page = |name: &str| std::fs::read_to_string(pages.join(name));
        assert!(
            page("bailiwick.1")
                .expect("a page")
                .contains(r"bailiwick\-vault")
        );
        let reveal = page("bailiwick-dispute-reveal.1").expect("a page");
        assert!(reveal.contains(r"\-\-config"), "{reveal}");
        assert!(page("bailiwick-manual-pages.1").is_err());
    }
}
