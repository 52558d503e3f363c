//! Test helpers that seal searchable records, run a search for a phone number or an IP address, and
//! build the proof of its result.

use std::collections::BTreeMap;

use bailiwick_envelope::Canonical as _;
use bailiwick_envelope::block::{SealedRecord, block_leaves};
use bailiwick_envelope::details::AccountPadding;
use bailiwick_envelope::evidence::EvidenceRecord;
use bailiwick_envelope::found::{FOUND_FILE, FoundAccounts};
use bailiwick_envelope::order::{OrderDocument, SealedDocument};
use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::search::{FoundRecord, SearchEntry};
use bailiwick_envelope::selection::Selection;
use bailiwick_threshold::{
    AccountsToSeal, FoundToken, Identifier, RecordToSeal, SearchedSession, find_tokens,
    open_partial, open_searchable_session, seal_file,
};
use bailiwick_tlog::MerkleTree;
use bailiwick_types::{Digest, Minute, RecordId, Role, ShardId};

use super::{
    Case, MemberWorld, NOON, World, france, pseudonym_key, seat, session_parameters, subject,
};
use crate::evidence::EvidencePage;
use crate::found::SearchResultSources;
use crate::subjects::{OpenedOrder, SubjectRefusal, SubjectsConfirmed};
use crate::trust::OrderBudget;

const SEARCH: &str = "[search]\nkinds = [\"phone\", \"ip\"]\nmax_minutes = 180\n";

impl World {
    /// Creates a world whose policy allows searches.
    pub(crate) fn with_searches_allowed() -> Self {
        let mut world = Self::without_records();
        world.use_policy(|policy| format!("{policy}{SEARCH}"));
        world.trust.recipients[0].searches = true;
        world.trust.budget.orders = OrderBudget {
            requests_per_authority_day: 100,
            requests_per_officer_day: 100,
            subjects_per_authority_day: 100,
            subjects_per_officer_day: 100,
        };
        world.open_searchable();
        world
    }

    /// Opens a session with searchable records, and drops the records of earlier sessions.
    pub(crate) fn open_searchable(&mut self) {
        let parameters = session_parameters(&self.certificate, ShardId::home(france()), &self.edge);
        (self.header, self.sealer) = open_searchable_session(&mut self.rng, parameters).unwrap();
        self.blocks.clear();
    }

    /// Seals searchable records as one block. Each is (subject, number or address, minute).
    pub(crate) fn write_findable(&mut self, records: &[(u8, &str, u32)]) {
        self.write_searchable(records, false);
    }

    /// Works like [`Self::write_findable`], and gives the records details if asked to.
    pub(crate) fn write_searchable(&mut self, records: &[(u8, &str, u32)], has_details: bool) {
        let key = pseudonym_key();
        let of_block = 16 * self.blocks.len() as u8;
        let to_seal = |(index, (subject_number, text, minute)): (u8, &(u8, &str, u32))| {
            let plaintext = plaintext(text, Minute(*minute));
            let identifier = Identifier::from_plaintext(&plaintext).pseudonym(&key);
            let record = RecordToSeal {
                record: RecordId([of_block + index; 16]),
                subject: subject(*subject_number),
                plaintext,
            };
            (record, Some(identifier))
        };

        let (records, identifiers): (Vec<_>, Vec<_>) = (0u8..).zip(records).map(to_seal).unzip();
        let accounts = AccountsToSeal {
            ids: &vec![has_details.then_some("account"); records.len()],
            padding: AccountPadding::Short,
        };
        let sealed = self
            .sealer
            .seal_with_details(&records, &identifiers, accounts, 1, self.now);
        self.blocks.push(sealed.unwrap());
    }

    /// Gives a request a document that names these accounts, numbers or addresses.
    pub(crate) fn with_named_accounts(
        &mut self,
        mut request: DisclosureRequest,
        accounts: &[&str],
    ) -> DisclosureRequest {
        request.scope.sort();
        let mut accounts: Vec<String> = accounts
            .iter()
            .map(|account| (*account).to_owned())
            .collect();
        accounts.sort();

        let document = OrderDocument {
            reference: request.reference.clone(),
            pseudonym_version: 1,
            accounts,
            attachments: Vec::new(),
            salt: request.salt,
            case: None,
        };
        request.documents = document.digest();
        self.documents.insert(request.documents, document);

        request
    }

    /// Returns a search for these numbers and addresses in the last two hours, as an honest clerk
    /// would enter it.
    pub(crate) fn search_request(&mut self, accounts: &[&str]) -> DisclosureRequest {
        let key = pseudonym_key();
        let now = NOON.minute().0;
        let line = |account: &&str| {
            let identifier = Identifier::parse(account).unwrap();
            ScopeLine {
                subject: identifier.pseudonym(&key),
                categories: vec![identifier.category()],
                from: Minute(now - 120),
                to: Minute(now + 1),
            }
        };

        // Use a new salt, so that a repeated search is a different request.
        let mut request = self.request(self.leaves.len() as u8);
        request.purpose = Purpose::Search;
        request.scope = accounts.iter().map(line).collect();
        self.with_named_accounts(request, accounts)
    }

    /// Returns the selection and evidence that an honest vault finds for a search.
    pub(crate) fn select_sessions(&self, request: &DisclosureRequest) -> Case {
        let sid = self.header.id();
        let body = &self.header.body;
        let lasted = (body.opened_at, body.expires_at);
        let entries = SearchEntry::of_session(&request.scope, &sid, lasted);

        let to_evidence = |(index, entry): (u32, &SearchEntry)| EvidenceRecord {
            index,
            label: entry.label(sid, france(), body.edge.clone()),
            alpha: Digest::default(),
            ciphertext_hash: Digest::default(),
            proof: Vec::new(),
        };

        let page = EvidencePage {
            sessions: vec![self.header.clone()],
            blocks: Vec::new(),
            records: (0..).zip(&entries).map(to_evidence).collect(),
        };

        let inputs = entries.iter().map(|entry| (entry.input, entry.category));
        Case {
            request: request.clone(),
            selection: Selection::of(request.id(), inputs),
            pages: vec![page],
            part: None,
        }
    }

    /// Has two approvers of each committee release an approved search, and returns the tokens that
    /// the recipient computes.
    pub(crate) fn search_tokens(&mut self, case: &Case) -> Vec<FoundToken> {
        let mut partials = Vec::new();
        for (role, slot) in [
            (Role::Workflow, 1),
            (Role::Workflow, 2),
            (Role::LegalReview, 1),
            (Role::LegalReview, 2),
        ] {
            let seat = seat(role, slot);
            let approvable = self.approvable(case, seat).unwrap();
            let order = self.release_order(approvable).unwrap();
            let member = self.members.iter().find(|m| m.seat == seat).unwrap();
            let identity = member.keys.identity();
            for partial in order.execute(&member.keys, &mut self.rng).unwrap() {
                partials.push(open_partial(&self.recipient, &partial, &identity).unwrap());
            }
        }

        let kid = self.certificate.kid(0).unwrap();
        let certificates = BTreeMap::from([(kid, &self.certificate)]);
        let entries: Vec<SearchedSession> = case
            .pages
            .iter()
            .flat_map(|page| &page.records)
            .map(|record| SearchedSession {
                sid: record.label.sid,
                kid,
                category: record.label.category,
                identifier: record.label.subject,
            })
            .collect();

        let request = case.request.id();
        let selection = &case.selection;
        find_tokens(&certificates, request, selection, &entries, &partials).unwrap()
    }

    /// Returns the proof of whose record is the first to have this token.
    pub(crate) fn proof_for_token(&self, token: &FoundToken) -> FoundRecord {
        let has_token = |record: &SealedRecord| record.search_token() == Some(token.token);
        let (block, index) = self
            .blocks
            .iter()
            .find_map(|block| {
                let index = block.records.iter().position(has_token)?;
                Some((block, index))
            })
            .unwrap();
        let place = block.place(france(), &self.header.body.edge);
        let tree = MerkleTree::from_leaves(block_leaves(&place, &block.records));

        let record = &block.records[index];
        FoundRecord {
            header: self.header.clone(),
            manifest: block.manifest.clone(),
            signature: block.signature,
            label: record.label(&place, index as u16),
            alpha: record.alpha,
            ciphertext: record.ciphertext.clone(),
            proof: tree
                .prove(index as u64)
                .unwrap()
                .into_iter()
                .map(Digest)
                .collect(),
            values: token.values.clone(),
        }
    }

    /// Stores search results as a file of the request, as the vaults would.
    pub(crate) fn store_search_results(
        &mut self,
        request: &DisclosureRequest,
        records: &[(&str, &FoundRecord)],
    ) {
        let search_results = FoundAccounts {
            records: records
                .iter()
                .map(|(text, record)| ((*text).to_owned(), (*record).clone()))
                .collect(),
        };
        let document = &self.documents[&request.documents];
        let file = seal_file(
            &mut self.rng,
            document,
            FOUND_FILE,
            &search_results.to_bytes(),
        );
        self.files = vec![file.unwrap()];
    }

    /// Has an approver verify the search results and confirm the request's subjects.
    pub(super) fn confirm_search_results(
        &self,
        member: &MemberWorld,
        request: &DisclosureRequest,
        sealed: &SealedDocument,
    ) -> Result<SubjectsConfirmed, SubjectRefusal> {
        let keys = &member.keys;
        let pseudonyms = pseudonym_key();
        let opened = OpenedOrder::open(keys, &self.trust, &pseudonyms, request, sealed)?;
        let search_results = opened.open_search_results(&self.files)?;
        let sources = SearchResultSources {
            keys,
            trust: &self.trust,
            pseudonyms: &pseudonyms,
            policies: &self.policies,
            follower: &self.follower,
            certificates: std::slice::from_ref(&self.certificate),
            supplied: &BTreeMap::new(),
            now: self.now,
        };
        SubjectsConfirmed::verify_search_results(opened, &search_results, &sources)
    }
}

fn plaintext(text: &str, minute: Minute) -> Plaintext {
    match text.strip_prefix('+') {
        Some(digits) => Plaintext::Phone(PhoneRecord {
            digits: digits.to_owned(),
            confirmed_at: minute.start(),
        }),
        None => Plaintext::Ip(IpRecord {
            address: text.parse().unwrap(),
            port: Some(443),
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: minute.start(),
            accuracy_ms: 50,
        }),
    }
}
