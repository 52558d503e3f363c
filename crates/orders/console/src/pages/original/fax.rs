//! Has the sandbox draw the faxes among an order's files, and prepares their pages for the
//! template.

use axum::body::Bytes;
use bailiwick_order_files::{Fax, FaxPage};
use base64::prelude::{BASE64_STANDARD, Engine};

use crate::visit::Visit;
use crate::words::mail;

/// The maximum number of fax pages that are shown for one order.
const MAX_PAGES: u8 = 100;

/// The number of fax pages and bytes that an order's view has used. The pictures are part of the
/// HTML, so that a fax is read only once.
#[derive(Default)]
pub(super) struct FaxRoom {
    pages: u8,
    bytes: usize,
}

impl FaxRoom {
    /// Draws a fax. Returns `None` if the file is not one, if none of its pages can be drawn, or if
    /// no room is left.
    pub(super) async fn draw(&mut self, file: Bytes) -> Option<Fax> {
        let max_pages = MAX_PAGES.saturating_sub(self.pages);
        if !Fax::is_tiff(&file) || max_pages == 0 || self.bytes >= Fax::MAX_BYTES {
            return None;
        }

        let drawn =
            tokio::task::spawn_blocking(move || bailiwick_sandbox::draw_fax(&file, max_pages));
        let Ok(Some(fax)) = drawn.await else {
            // Each further file could also use up the sandbox's time.
            self.pages = MAX_PAGES;
            return None;
        };

        let pictures = fax.pages.iter().filter_map(FaxPage::picture);
        let bytes: usize = pictures.map(<[u8]>::len).sum();
        self.pages += u8::try_from(fax.pages.len()).ok()?;
        self.bytes += bytes;
        (bytes > 0).then_some(fax)
    }
}

/// A page of a fax as it is displayed.
pub(super) struct ShownPage {
    pub(super) label: String,
    /// The PNG picture in base64.
    pub(super) picture: Option<String>,
    pub(super) note: Option<&'static str>,
}

impl ShownPage {
    pub(super) fn all_of(visit: &Visit, fax: &Fax) -> Vec<Self> {
        let show = |(number, page): (usize, &FaxPage)| Self {
            label: format!("{} {number}", visit.say(mail::PAGE)),
            picture: page.picture().map(|png| BASE64_STANDARD.encode(png)),
            note: match page {
                FaxPage::Whole(_) => None,
                FaxPage::Damaged(_) => Some(visit.say(mail::DAMAGED_PAGE)),
                FaxPage::Unreadable => Some(visit.say(mail::UNREADABLE_PAGE)),
            },
        };
        (1..).zip(&fax.pages).map(show).collect()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bailiwick_testkit::fax::white_pages;

    use super::*;
    use crate::testing::desk::Desk;
    use crate::testing::{Page, World};
    use crate::words::arrival;

    /// Mails a fax. Returns the page that shows it, after checking that its download is unchanged.
    async fn mailed(fax: &[u8]) -> Page {
        let world = World::at(&Arc::new(Desk::default()));
        let mila = world.cookie();
        let mail = format!(
            "From: fax@example.org\nContent-Type: image/tiff; name=fax.tif\n\
             Content-Transfer-Encoding: base64\n\n{}",
            BASE64_STANDARD.encode(fax)
        );
        let dropped = world.drop("/orders", &[mail.as_bytes()], &mila).await;
        let original = format!("{}/original", dropped.location());
        let download = world.get(&format!("{original}/0/0"), &mila).await;
        assert_eq!(download.bytes, fax);
        world.get(&original, &mila).await
    }

    fn pictures(page: &Page) -> usize {
        page.text.matches("\"data:image/png;base64,iVBOR").count()
    }

    #[tokio::test]
    async fn every_page_of_a_fax_is_shown_or_named() {
        // The rows are those of Group 4, so they are damaged as Group 3. The code 7 means JPEG.
        let page = mailed(&white_pages(&[4, 7, 3])).await;
        assert_eq!(pictures(&page), 2);

        for line in [
            "<p>Fax page 1</p>".to_owned(),
            format!("Fax page 2 · {}", mail::UNREADABLE_PAGE[0]),
            format!("Fax page 3 · {}", mail::DAMAGED_PAGE[0]),
        ] {
            assert!(page.text.contains(&line), "{line}: {}", page.text);
        }

        assert!(!page.text.contains(arrival::NOT_SHOWN[0]));
        let policy = page.headers["content-security-policy"].to_str();
        assert!(policy.expect("text").contains("img-src 'self' data:;"));

        let page = mailed(&white_pages(&[7])).await;
        let named = format!("TIFF · {}", arrival::NOT_SHOWN[0]);
        assert!(page.text.contains(&named), "{}", page.text);

        let page = mailed(&white_pages(&[4; MAX_PAGES as usize + 1])).await;
        assert_eq!(pictures(&page), usize::from(MAX_PAGES));
        assert!(page.text.contains(arrival::SHORTENED[0]));
    }
}
