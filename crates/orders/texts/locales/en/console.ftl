### The texts of the console's pages.
### CONTRIBUTING.md explains the format, under "Texts and languages".

## accounts: The texts for the page that names the account behind a phone number or an IP address.

accounts-link = Name the account behind a number or address
accounts-title = Name the account
accounts-intro = A search finds a person only under a pseudonym. To name their account in the answer, add an export of your service's accounts. The list is compared once and is not stored. Records open only once, so you cannot add the account here later.
accounts-list = List of accounts
accounts-list-hint = One account on each line, or a CSV file with a column “account”. Up to 32 MB, or 128 MB before compression with gzip.
accounts-no-list = Choose a list of accounts
accounts-unreadable = Choose a text or CSV file of accounts that is saved as UTF-8 and is within the size limit. This file could not be read, and nothing was opened.
accounts-no-column = Give the column with the accounts the heading “account”. This table has no such column, so nothing was opened.
accounts-line = First line with a problem
accounts-missing = Choose another list. This one lacks an account, so nothing was opened. An earlier list may still have an account that was deleted since.
accounts-certificate = The authority's certificate
accounts-certificate-hint = Optional. Add it if the authority sent one for encryption after the order.
accounts-if-missing = If an account is not found
accounts-anyway = Open the records anyway. The answer will say that the account is not known.

## addresses: The facts about an order's IP addresses.

addresses-connections = Port and time
addresses-matches = Result of the search

# Values: $address, $all (number), $other (number)
addresses-counts = { $address }. Accounts that used the address: { $all }. Of these, with other ports: { $other }.

## arrival: The texts for an order's arrival: its original files, its deadline, and the form for
## typing it in.

arrival-original = The original
arrival-file = File
arrival-withdrawal = This message is a withdrawal
arrival-withdraws-order = The authority withdraws an earlier order. Confirm with the authority which one it means. Then open that request and record the withdrawal there, or release the preservation.
arrival-withdraws-tasks = The authority withdraws parts of an earlier order. Ask the authority whether anything remains. If not, open that request and record the withdrawal there, or release the preservation.
arrival-find-withdrawn = Find the request
arrival-sender = From
arrival-subject = Subject
arrival-sent = Sent
arrival-download = Download
arrival-below = Further down:
arrival-mail-text = Text of the e-mail
arrival-not-shown = Browsers cannot show this kind of file. Download it to read it.
arrival-shortened = Only the beginning is shown. Download the file to read all of it.
arrival-not-kept = This file is missing, or is not the one that the order names. Do not approve an order that you cannot compare with its original.
arrival-superseded = Superseded. This file belongs to an earlier version of the order, and its signatures authenticate nothing.
arrival-arrived-at = When it arrived (UTC)
arrival-arrived-hint = The legal deadline runs from then. If you leave this empty, the time at which your mail server received the e-mail counts, or the present moment.
arrival-to-enter = Enter the order
arrival-to-preserve = Preserve the records
arrival-aim = Disclosure or preservation?
arrival-disclose = To disclose records
arrival-preserve = Only to preserve records
arrival-choose-authority = First choose the authority that sent it.
arrival-authority-hint = If the register does not have it, choose the last entry.
arrival-other-officer = Somebody who is not in the register
arrival-legal-basis-hint = As cited. Our letters repeat it.
arrival-other-offence = Another offence
arrival-offence-hint = If an offence of the first group fits the conduct, choose it, whatever the order calls it.
arrival-optional = Only if the order says so.
arrival-period = Period
arrival-current-number = None: the order asks for the current phone number.

# Values: $issued
arrival-last-address = The order asks only for the last IP address up to { $issued }.

# Values: $end
arrival-last-address-of-day = The order asks only for the last IP address. It has only a date, so addresses count up to its first entry, and at the latest until { $end }.
arrival-last-address-hint = An order for the last address has no period.
arrival-period-hint = Only if the order names one. It may put the day and the month the other way round from this field.
arrival-gag = Secret until (UTC)
arrival-local-issued-at = Issued at
arrival-local-valid-from = Valid from
arrival-local-valid-until = Valid until
arrival-local-scope-from = The period begins
arrival-local-scope-to = The period ends
arrival-local-gag = Secret until
arrival-correct = Correct what was typed
arrival-sealed = The original has the authority's seal, and nothing is missing.
arrival-by-call = Nothing is missing. After you enter it, you sign that it says what the original says, and a colleague calls the authority back.
arrival-emergency = An emergency needs its officer's signature. Call the authority now, at the contact in the register, and ask for the signed order.
arrival-paper-validation = If the order has no officer's electronic signature, its validation may be on paper. Two people must each read it, and call the validating authority at the contact in the register, never at one from the paper.
arrival-validator = The validating authority's id in the register
arrival-would-fail = This order would not pass as it is
arrival-would-fail-hint = Check what was typed, or ask for less than the order does. If you enter it unchanged, the refusal is recorded, and you can write to the authority.
arrival-preservation-ready = These records can be preserved
arrival-preservation-hint = Nothing is disclosed. The records are kept from deletion at once, and reviewers then decide.
arrival-preserved = The preservation has been entered
arrival-preserved-hint = The list of holds shows whether reviewers have agreed. Preserve the records again only if you have corrected the order, or have run a search.
arrival-preservation-partial = Not all of these records can be preserved
arrival-not-preserved = The preservation has not been entered everywhere
arrival-preserved-before = It was entered here before.
arrival-to-agree = The records are kept while the hold waits for reviewers. They see it on their first page.
arrival-nothing-to-keep = There are no records to preserve here.
arrival-close = Close without a request
arrival-close-hint = Do this if the files are not an order, or if you have answered in another way. To open the case again, drop the same files.

# Values: $typed, $subject
arrival-read-as-number = { $typed } was read as the phone number { $subject }. If it is an account id, type it in double quotes.

# Values: $typed, $subject
arrival-read-as-address = { $typed } was read as the IP address { $subject }. Without a port, the search can find another user of that address.

# Values: $typed, $subject, $port (number)
arrival-read-with-port = { $typed } was read as the IP address { $subject } with the port { $port }. Users of other ports will not be named.

# Values: $typed, $subject
arrival-account-or-address = Is { $typed } an account id? Then type it in double quotes. If the order means { $subject }, keep the port, date, time and zone that it gives, and type them in this form, with one line for each time: { $subject }, Port 12345, 31.12.2026 21:14:50 CET.

# Values: $typed, $subject
arrival-read-as-account = { $typed } was read as the account id { $subject }.

# Values: $typed, $subject
arrival-account-or-candidate = Is { $typed } an account id? Then type it in double quotes. If the order means { $subject }, type that instead. Put any further number on a line of its own, and enter any date or time as the period.

# Values: $typed
arrival-account-or-number = Is { $typed } an account id? Then type it in double quotes. If it is a phone number or an IP address, check its digits, and begin a number with + and its country code.

# Values: $typed, $character, $plain
arrival-odd-or-plain = { $typed } contains { $character }, which may come from copying. If the original shows { $plain }, type that instead. If the account id really has that character, put it in double quotes.

# Values: $typed, $character
arrival-odd-spelling = { $typed } contains { $character }, which may come from copying. Type it again from the original. If the account id really has that character, put it in double quotes.

# Values: $subject, $character
arrival-odd-subject = { $subject } contains { $character }. Only this exact spelling is looked up. If it has no records, the letter says "Not searched" and names the character.

# Values: $target, $places
arrival-has-records = { $target } has records in { $places }.

# Values: $target
arrival-has-no-records = { $target } has no such records. Compare its spelling with the original, including capital letters.

# Values: $target, $lower, $places
arrival-lower-case-has-records = { $lower } has records in { $places }, but the order names { $target }. Only that spelling is entered. If the authority means the other account, ask it to correct the order.

# Values: $target, $places
arrival-may-have-records = { $target } may have records in { $places }, where it could not be checked.

arrival-look-again = Reload this page to ask again. Otherwise the answer stays partial if that jurisdiction accepts the order.

# Values: $target
arrival-needs-search = { $target } needs a search.

# Values: $matched (number)
arrival-over-cap = At least { $matched } records match, which is more than the limit in the form. If the order asks for all of them, raise the limit.

# Values: $matched (number), $allowed (number)
arrival-over-policy = At least { $matched } records match, and the policy allows { $allowed } for one request. Go back to the order, and ask for fewer accounts or a shorter period.

arrival-raise-cap = Raise the limit
arrival-enter-periods = Enter the order as consecutive periods
arrival-periods-hint = Each period becomes a request with its own review, and one letter answers them all. A period that still has too many records is halved.

# Values: $matched (number), $allowed (number)
arrival-needs-periods = At least { $matched } records match, and the policy allows { $allowed } for one request. You can enter the order as the periods below.

# Values: $from, $to
arrival-part-of-period = From { $from } until before { $to }

arrival-until-hint = The minute that you type is included. To include a whole day, type 23:59 (11:59 PM).
arrival-period-end-hint = The minute counts, unless the period is whole hours. For a whole day, type 23:59 (11:59 PM).
arrival-zone = Time zone of the order
arrival-zone-hint = For all times here, such as Europe/Berlin, CET or +01:00. Empty means UTC.
arrival-targets-hint = Type each account, phone number or IP address as the order has it, such as 203.0.113.70, Port 52002, 21:14:50 CET.

# Values: $time
arrival-read-with-time = Its time was read as { $time } (UTC).

arrival-out-of-season = On that day, clocks did not show this time zone. Ask the authority whether it means summer or winter time.

# Values: $typed
arrival-time-needs-zone = Which time zone does { $typed } mean? Add it to the line, such as CET, CEST or UTC.

# Values: $typed
arrival-time-needs-day = Which day does { $typed } mean? Add the date before the time, such as 31.12.2026.

# Values: $typed
arrival-time-outside-period = The time in { $typed } is outside the order's period. Check both, and their time zones.

arrival-search-to-preserve = The records behind a number or an address can be preserved only after a search. Fill in the other fields of the order's form, enter the search, and preserve again once it has run.
arrival-not-searched-here = The numbers and addresses have not been searched for here. Run that search, and preserve again. If it is refused or has no records to examine, tell the authority.

# Values: $account, $jurisdiction
arrival-cannot-be-preserved = Records of { $account } in { $jurisdiction } cannot be preserved, because its policy allows no holds. Tell the authority.

# Values: $jurisdiction
arrival-allows-no-holds = No records are preserved in { $jurisdiction }, because its policy allows no holds.

arrival-compare = Compare the targets with the original
arrival-compare-hint = No records were found. Before a letter says so, a colleague of the clerk who entered the order compares each account, number and address, and the period, with the original. If something differs, enter the order again.
arrival-subjects-with-records = Of these, with records here (a UUID counts once for each letter case)
arrival-ask-about-threat = This is an emergency. Have the authority confirm the accounts and that a life is in danger, not only the file number.

# Values: $time
arrival-read-with-minute = Its time was read as the whole minute { $time } (UTC).

## case_review: The parts of a reviewer's page.

case_review-request = Request
case_review-more = More about this case
case_review-details = All other details of the order
case_review-passed = Rules that raise no objection
case_review-progress = Progress and timeline
case_review-all-yes = Answer yes to all (only in a development cluster)

## typing: The steps of the order's form, and the page with its answers.

typing-authority = Authority
typing-order = Order
typing-data = Data
typing-offence = Offence
typing-check = Check the answers
typing-check-hint = Compare each line with the original.
typing-continue = Save and continue
typing-change = Change
typing-not-given = Not given
typing-implied-end = The order names no end, so our own default applies.
typing-both = Both
typing-further-dates = The order sets a deadline, an end of validity or a time of secrecy
typing-validated = Another authority has validated the order
typing-needless = This does not fit the choices above. Empty it, or change them. The last address has no period.
typing-default-end-passed = The order names no end, and is more than 366 days old. That limit is our own default, and not the law's.
typing-zone-meaning = Which time zone does the order mean?

# Values: $abbreviation
typing-zone-meaning-hint = { $abbreviation } has several meanings. Ask the authority if you are unsure. If the order has a second such abbreviation, type that one as an offset, such as +05:30.

typing-title = Type the order
typing-asked = What is asked for?
typing-asked-hint = Addresses at a given time identify a person, and a history shows their activity. Both need a period. The last address has none.
typing-number = Only the phone number
typing-number-last = The phone number and the last IP address
typing-number-period = The phone number and the IP addresses at a given time
typing-number-history = The phone number and the history of IP addresses
typing-last = Only the last IP address
typing-period = Only the IP addresses at a given time
typing-history = Only the history of IP addresses
typing-speech-offences = Speech, politics and belief
typing-ordinary-offences = Other offences
typing-listed-offences = The order names an offence that the law exempts from the minimum sentence
typing-law-hint = Choose the law that the citation means, however it is spelt.
typing-other-law = Another law
typing-issued-hint = If the order has only a date, type 00:00 (12:00 AM) as its time.
typing-local-answer-by = The order's own deadline
typing-answer-by-hint = Only if the order sets one. Count “within 48 hours” from its arrival. The case shows the policy's deadline if that is earlier.
typing-closed-account = A closed or banned account has no current number. An order with a period also gets the earlier numbers that are still on record, so you can ask the authority for a period.
typing-inexpressible = We can select only a period or the last address. Choose the last IP address if the order covers it, or ask the authority for a period with the link below.
typing-do-not-guess = If the order lacks a required detail, do not guess.
typing-date-order = Which date does the order mean?
typing-date-order-hint = The wrong day can lead to a stranger, so ask the authority if you are unsure. If the lines differ, type their dates as 2026-12-31.

# Values: $days
typing-day-first = { $days } (day first)

# Values: $days
typing-month-first = { $days } (month first)

typing-called-urgent = The e-mail calls itself urgent. Choose what the order says.
typing-fill-in = Fill this in.
typing-choose = Choose an answer.
typing-save-first = Your changes to the order are not saved. Choose “Save and continue” first.
typing-usual-findings = I have checked the next three questions. The conduct is an offence in both places, no other state's law forbids the disclosure, and the person is not specially protected.

# Values: $authority
typing-sender = The authority is the e-mail's verified sender: { $authority }.

## call_back: The texts for a call-back that covers several requests.

call_back-same-call = The same call can cover these requests. Each opens in turn, and needs its own signature.
call_back-same-order = same order

# Values: $time
call_back-confirmed-to-you = The authority has confirmed this same order to you, and you signed that on { $time }. You need not call again, but this request needs your signature too.

# Values: $person, $time
call_back-confirmed-to-colleague = The authority has confirmed this same order to { $person }, who signed that on { $time } and can sign here without a new call. Sign only if you have called yourself.

# Values: $time, $person
call_back-denied = This order may be forged. On { $time }, { $person } signed that the authority did not confirm it.

call_back-next-part = This page shows another request of the same order. You have signed for:
call_back-next-order = This page shows a different order of the same authority. Ask about it before you hang up. You have signed for:
call_back-other-contact = Change the contact, or sign on a separate page

## case: The texts of a case's page.

# Values: $count (number)
case-address-count = { $count ->
    [one] { $count } IP address record
   *[other] { $count } IP address records
}

# Values: $count (number)
case-phone-count = { $count ->
    [one] { $count } phone number record
   *[other] { $count } phone number records
}

case-title = Case
case-back = Back to the list
case-due = Decide by
case-logged = Your decision is logged
case-logged-hint = You have nothing else to decide in this case.
case-taken-back = Your decision has been taken back
case-taken-back-hint = It no longer counts.
case-other-order = The order does not match this request
case-order-fault = The order cannot be shown at the moment
case-also-entered = What else was entered
case-ports-and-times = Ports and times
case-who = Who is asking, and under which law
case-authority = Authority
case-reference = Case reference
case-legal-basis = Legal basis
case-instrument = Kind of order
case-officer = Officer
case-signature = Signature
case-unsigned = None: the order came unsigned
case-issued-by = Issued by
case-validated-by = Validated by
case-issued-at = Issued
case-valid-until = Valid until
case-whom = Who it is about
case-accounts = Accounts

# The label for subjects that an order names by phone number or IP address.
case-numbers = Phone numbers and IP addresses

case-not-shown = Not shown
case-part = Their role in the case
case-what-for = What it is for
case-purpose = Purpose
case-offence = Offence
case-law = Entered under this law

# Values: $latest
case-only-last-address = The order asks for a selection that we cannot make. Only the last IP address is requested, at the latest up to { $latest }.

# Values: $from, $to
case-to-date = The order asks for the time “to date”, or up to its own day. The period runs from { $from } until before { $to }.

# Values: $from, $to
case-all-on-record = The order asks for everything on record. The period runs from { $from } until before { $to }, and the time before it is not searched.

# Values: $conduct, $code
case-offence-without-sentence = { $conduct } ({ $code }, maximum sentence not stated)

case-case-type = Kind of case
case-urgency = Urgency
case-threat = Threat to life
case-secret = Secret until
case-secret-hint = Until then, nobody may tell the person.
case-which = Which records it covers
case-found = Records
case-recipient = Who receives them
case-from = Period begins
case-to = Period ends
case-request-period = Period of this request
case-order-period = Period in the order

# Values: $from, $to
case-from-to = From { $from } to { $to }

# Values: $kinds, $from, $to
case-kinds-from-to = { $kinds }: from { $from } to { $to }

# Values: $kinds, $to
case-kinds-until = { $kinds }: at any time up to { $to }

case-victim-hint = A policy can let such an emergency go on without an offence, and stalkers forge these orders. Check that every account, number and address belongs to a victim in danger.
case-days = Records by day (UTC)
case-day = Day
case-records = Records
case-rules = What the rules found
case-unchecked = No rules were checked: there is no order that can be read.
case-approved = approved
case-earlier = Earlier requests

# Values: $place
case-first = { $place } has no other request on record about these accounts.

# Values: $places
case-earlier-missing = Earlier requests in { $places } could not be checked, so there may be some.
case-last-address = Last address

# Values: $places
case-unasked = Intake could not ask { $places }, where this order is also accepted. A newer address may be on record there, and the order may open that one too.
case-unasked-unknown = It is not known whether intake could ask every jurisdiction that accepts this order.
case-order = The order as the authority wrote it
case-files = Files that came with it (SHA-256):
case-checklist = Checklist
case-checklist-hint = An approval needs a yes to every question. Answer yes if a question does not apply. Your answers are saved as you go.
case-skip-answers = You can refuse without any answers: go to your decision.
case-question-1 = Is the order authentic?
case-question-2 = Is the authority competent for this?
case-question-3 = Does the legal basis really cover it?
case-question-4 = Is the order necessary and proportionate as it stands?
case-question-5 = Is conduct described, and not only a label?
case-question-6 = Is the offence something other than protected speech?
case-question-7 = Is the case free of persecution for politics, religion, ethnicity, orientation or seeking asylum?
case-question-8 = Does the order respect professional secrecy, such as a lawyer's or a journalist's?
case-question-9 = Is the person safe from torture, the death penalty and an unfair trial?
case-question-10 = Is the disclosure compatible with the law of third countries?
case-question-11 = Is any secrecy towards the person lawful and limited in time?
case-question-12 = Is this the least intrusive category of data that is enough?
case-question-13 = Is the effect on other people as small as possible?
case-question-14 = Are this authority's earlier requests free of any pattern of abuse?
case-kept = Your answers are saved.
case-lost = Your answers are not being saved at the moment. Do not close this page.
case-keep = Save my answers
case-problem = There is a problem
case-unanswered = Answer this question.
case-decision = Your decision
case-approve = Approve
case-refuse = Refuse
case-reason = Reason for refusal
case-choose = Choose a reason
case-missing-facts = More information is needed: the conduct, the person's part in it, or why the data are needed
case-missing-formalities = More information is needed: the legal basis, the offence, the date or the signature
case-choose-error = A refusal needs a reason.
case-refusal-final = A refusal that ends the case cannot be taken back.
case-refusal-to-panel = A refusal goes to the rights panel first. One that ends the case cannot be taken back.

# The hint that a reviewer can have an order corrected or narrowed by choosing one of the first
# refusal reasons.
case-correction = If the order must be corrected or asks for too much, choose one of the first three reasons. Whoever entered the request can then enter a corrected or smaller one, and everybody decides again.

# The text that precedes the time from which an approval counts.
case-counts-from = Your approval counts from

case-counts-sooner = In an emergency, confirm it with your key file (“bailiwick review confirm”): it then counts at once. Without a key file, you cannot shorten the wait.
case-look-again = Look again on another device that has your key file: its Bailiwick icon, or “bailiwick review look”, opens a page with what was signed in your name. If you did not decide something, take it back there. If you have no such device, ask whoever runs your organisation's server to look for you.
case-leads-to-denial = Nothing will be released. If the request passes, the authority is told that nothing was found.
case-any-records = any matching records
case-take-back = Take my decision back
case-answers = Your answers
case-superseded-answers = The answers of a decision that you took back
case-keep-answers = The log has only a salted digest of them. If you wrote a note or a reason, download them now: this console then keeps no copy for an audit.
case-yes = Yes
case-no = No
case-add-note = Add a note
case-contradicts = You cannot approve while this answer is no.
case-contradicted = You answered no to a question. Refuse the request, or correct the answer.
case-objection = Why do you object?
case-objection-hint = Only needed for a refusal. Your reason and your answers are encrypted for the rights panel. Clerks and the authority cannot read them.
case-objection-error = Write your reason for the rights panel, in at most 4,000 characters.
case-reason-unsent = Your objection is logged, but its reason was not sent
case-reason-unsent-hint = Download your answers and give them to the rights panel yourself. Tell the person who runs this console.
case-download-answers = Download your answers
case-objections = Objections
case-no-written-reason = The written reason has not arrived, or cannot be opened here. Ask the reviewer for it.

# An offence from the conduct, the offence's code, and the maximum sentence in years.
# Values: $conduct, $code, $years (number)
case-offence-of = { $years ->
    [one] { $conduct } ({ $code }, up to { $years } year in prison)
   *[other] { $conduct } ({ $code }, up to { $years } years in prison)
}

case-and = and
case-none = none

# Values: $jurisdiction
case-policy-of = Policy of { $jurisdiction }

# Values: $count (number)
case-met = { $count ->
    [one] 1 rule raises no objection
   *[other] { $count } rules raise no objection
}

# The number of approvals that a committee still needs.
# Values: $committee, $more (number)
case-needed = { $more ->
    [one] { $committee }: { $more } more approval needed.
   *[other] { $committee }: { $more } more approvals needed.
}

# Values: $reason
case-refused = refused: { $reason }

# Values: $seat (number)
case-panel-seat = Rights panel, seat { $seat }

# Values: $missing (number)
case-open-questions = { $missing ->
    [one] An approval needs an answer to every question. { $missing } is missing.
   *[other] An approval needs an answer to every question. { $missing } are missing.
}

## case_doubts: Tells reviewers that an account's phone number has a reported end which the request
## ignores.

case_doubts-name = Doubtful end of a phone number

# Values: $end
case_doubts-end = An account may have given up its phone number: { $end }. The request treats the number as still in use, and the answer will state the doubt.

case_doubts-replaced = The request leaves out a phone number. According to the clerk, its account confirmed a number in another jurisdiction before the period.

case_doubts-unknown = This could not be checked. Load the page again before you decide.

case_doubts-owner = Earlier owner of an account id
case_doubts-owner-yes = Yes. Our service has reported the deletion of an account with an id in this request. The id can be used again, so the records may belong to another person than the order means.
case_doubts-owner-no = No. There is no deletion on record for any id in this request.
case_doubts-owner-unknown = Unknown. This could not be checked. Load the page again before you decide.

## case_links: Tells reviewers what their approver has found about the records that link an order's
## numbers and addresses to accounts, and decides which further questions they must answer.

case_links-heading = How the person was found

# Values: $target
case_links-covered = { $target }. The audit log covered the linking records before the order's date.

# Values: $target, $time
case_links-after-order = Finding: a record that links { $target } to an account was stored on { $time }, which is on or after the order's date. A person who knew the order could have chosen this account.

# Values: $target
case_links-uncovered = Finding: the audit log does not prove that the records which link { $target } to an account existed on the order's date. Only the provider says so.

# Values: $target
case_links-suspect = Finding: a record that links { $target } to an account may be forged. It is from the time of a declared theft.

# Values: $target
case_links-other-time = Finding: an account used { $target } only long after the order's time.

# Values: $target, $count (number)
case_links-chosen = Finding: { $target } singles nobody out, and the clerk chose. Accounts that fit: { $count }.

# Values: $target, $count (number)
case_links-successive = Finding: { $count } accounts had { $target } one after another in the order's period.

# Values: $target
case_links-late-end = Finding: an account is reported to have given up { $target } before the period, but that report was stored on or after the order's date. The request is about that account all the same.

# Values: $target, $count (number)
case_links-rivals = Finding: further accounts fit { $target } only by records that were stored on or after the order's date or may be forged: { $count }.

# Values: $target
case_links-missing-search = Finding: the search in another jurisdiction was not carried out or not completed. An account there may fit { $target } better.

case_links-question-1 = Does the original bear the date that was entered for the order?
case_links-question-2 = Is every finding about how the person was found explained?

## case_mail: The texts for a case's correspondence by e-mail, and for the e-mails to be sorted.

case_mail-title = E-mails to sort
case_mail-sort = Sort the e-mails
case_mail-nothing = No e-mail is waiting here.
case_mail-not-working = E-mail is not working properly. Tell the desk's operator.
case_mail-of-cases-title = About cases
case_mail-of-cases-meaning = Read each reply, because it can contain a new order or withdraw one.
case_mail-more = This list has further e-mails.
case_mail-all-mail = Show all e-mails
case_mail-take = This is a new order
case_mail-noted = Take off the list
case_mail-discard = Discard
case_mail-of-strangers-title = Without a case
case_mail-of-strangers-meaning = These e-mails come from addresses that the register does not have, or were taken out of a case. An authority's first order arrives here, and its deadline is running.
case_mail-item-unknown = In no case
case_mail-unread = A message about this case is unread, and may correct or withdraw the order. No records are opened, sent or denied until a clerk has read it.
case_mail-suggested = An unread e-mail may be about this case. Read it, and accept or dismiss it. No records are opened or sent until then.
case_mail-about-this = It is about this order
case_mail-later = Other e-mails of the authority may change this order
case_mail-later-holds = Compare the text and the attachments of each e-mail with this order. No records are opened, sent or denied until then.
case_mail-later-before-entry = Read them before you enter the order. If one of them is about it, open that e-mail.
case_mail-this-order = This order:
case_mail-is-about = Is it about this order?
case_mail-question = What does this e-mail contain?
case_mail-question-hint = Read its text and all its attachments first.
case_mail-answer-no = No, it is not
case_mail-answer-yes = Yes, or I am not sure
case_mail-new-order = A new order
case_mail-new-order-hint = It changes no other order.
case_mail-change = A change to an order
case_mail-change-hint = It corrects or withdraws an order, even one that you cannot find. Choose this if you are not sure.
case_mail-both = Both
case_mail-both-hint = It has a new order, and changes another one.
case_mail-neither = Neither
case_mail-neither-hint = It is a question, a receipt or an advertisement, for example.
case_mail-after-all = It changes an order after all
case_mail-open-change = Open change
case_mail-which-orders = Which orders does it change?
case_mail-which-orders-hint = References get mistyped, so compare the accounts and dates too. Withdrawing or correcting an order stops its open requests.
case_mail-other-orders = Choose among the sender's orders
case_mail-no-orders = This sender has no other unanswered order.
case_mail-withdraw-order = Withdraw
case_mail-correct-order = Correct with these files
case_mail-unlisted-order = The order is not listed
case_mail-also-order = It also contains a new order
case_mail-only-change = It contains no new order
case_mail-own-order = Open the new order in this e-mail
case_mail-has-changed-case = This e-mail has changed the order in case
case_mail-changed = Changed
case_mail-answered = No answer is due
case_mail-done-title = When every order is changed
case_mail-done-hint = Done lets all orders in the list go on. An order that is entered later is still compared with this e-mail.
case_mail-done-reason = If it changes no order, say why
case_mail-done-comment = Comment (optional)
case_mail-done = Done
case_mail-narrow = Account or reference
case_mail-all-orders = Show all orders
case_mail-list-grown = A further order has been entered since you opened this page. Look through the list again before you choose Done.
case_mail-already-changed = It has already changed this other order:

# Values: $count (number), $total (number)
case_mail-narrowed = Orders that match: { $count } of { $total }.

case_mail-named = Reference matches
case_mail-not-entered = Not entered yet
case_mail-issued = Issued
case_mail-not-asked = A colleague has dealt with this e-mail in the meantime. Open the e-mail's page again.
case_mail-unexplained = This e-mail has not corrected or withdrawn any order yet. Record its change, or say why it changes none.
case_mail-has-changed = This e-mail has already corrected or withdrawn an order, so it counts as a change. If it also has a new order, say that it contains both.
# Values: $case
case_mail-decide-for = What does it mean for case { $case }?
case_mail-decide-elsewhere = Say what it means for case
case_mail-withdraw-own = This message is an order, which the authority has since withdrawn
case_mail-will-replace = If you enter the order with changes, its earlier requests are stopped. A further order needs a case of its own.
case_mail-shares-case = This case also has the requests of another order, so it has no common letter. Download and send each request's answer by itself.
case_mail-replaces-request = The requests for this order's earlier text have been stopped, unless they were already answered. If that text was a separate order, start a further case for it.
case_mail-names-case = This e-mail names an earlier order, and may correct or withdraw it. Before you enter it as a new order, accept or dismiss it in that case.
case_mail-damaged = An unread message about this case is damaged on the desk's disk, and may correct or withdraw the order. No records are opened or sent until an operator has restored it.
case_mail-call-first = If it may come from the authority, call the number in the register before you dismiss it.
case_mail-corrected = The authority has corrected this order. Compare every field with the new version, and enter it again. No approval or call-back carries over.
case_mail-withdrawn = The authority has withdrawn this order. No further records are opened or sent.
case_mail-still-stopping = The vaults have not confirmed yet that the earlier requests are stopped. The desk keeps trying, and holds their records back.
case_mail-no-order = This message is not on the list of orders.
case_mail-file-order = Record a withdrawal, or move this message
case_mail-message = Message
case_mail-decide = What does this message mean?
case_mail-mark-read = It changes nothing in the order
case_mail-mark-read-hint = It stays in this case as read, and no longer holds it back.
case_mail-accept = Accept into the case
case_mail-dismiss = Dismiss from the case
case_mail-dismiss-hint = It is not about this case, and goes back to the e-mails to sort.
case_mail-correct = Use as the corrected order
case_mail-correct-hint = Its files replace the order, and the open requests are withdrawn. You then enter the order again under the same number.
case_mail-withdraw = The authority has withdrawn the order
case_mail-withdraw-hint = The open requests are withdrawn, no answer is due, and the approvers refuse the order from now on. If the sender is not verified, first call the number in the register.
case_mail-take-hint = It gets a case of its own, whose deadline counts from its arrival.
case_mail-further = Start a case for a further order in these files
case_mail-further-hint = The new case has the same files and the same time of arrival, and a number of its own.
case_mail-discard-hint = It leaves the list. You can undo that until the desk deletes it.
case_mail-undo = Put back on the list
case_mail-undo-hint = Its deadline still counts from its arrival.
case_mail-move = It contains no new order: move it into that case
case_mail-move-label = Number of the case that it belongs to
case_mail-state-order = Order
case_mail-state-unsorted = Not sorted
case_mail-state-suggested = May belong to the case
case_mail-state-unread = Unread
case_mail-state-read = Read
case_mail-state-discarded = Discarded
case_mail-state-withdrawn = Withdrawn
case_mail-event-corrected = made a message the corrected order
case_mail-event-withdrawn = recorded that the authority has withdrawn the order
case_mail-event-hold = entered a hold
case_mail-event-passphrase = gave the authority the passphrase
case_mail-earlier-version = Earlier version
case_mail-no-case = No other case has this number. Copy its eight characters from the top of the case's page.
case_mail-not-in-case = The message is no longer in this case. A colleague may have moved it.
case_mail-several-orders = This case has several orders, so nothing was changed. Check each request, because two may be for the same order. State a withdrawal on the page of each one that it means. For a correction, withdraw those requests and enter the correction as a new order.
case_mail-in-use = The message stays in its case, because a request, a correction or a withdrawal rests on it.
case_mail-order-changed = The order has been corrected, withdrawn or moved into another case. Open the case again.
case_mail-held-back = The records are held back
case_mail-restored-checked = I have checked this case

# Values: $time
case_mail-restored = This case was restored from the backup of { $time }, and anything later is missing. Look in the mailbox and the post for a longer secrecy, a correction or a withdrawal, and find out whether the answer has been sent. No notice or answer goes out until a clerk has checked the case.

case_mail-to-case = Open the case

# Values: $address
case_mail-send-answer = Send the answer to { $address }

case_mail-send = Send by e-mail
case_mail-send-again = Send again by e-mail
case_mail-being-sent = An e-mail to the authority is being sent. If that fails, the case returns to the to-do list.

# Values: $address
case_mail-letter-goes-to = By e-mail, the letter goes unencrypted to { $address }, the address in the register. Do not put records into it.

case_mail-no-address = The answer cannot be e-mailed, because the register has no address of this authority, or it is not active.
case_mail-not-logged = Nothing can be e-mailed to this authority, because the logged register lacks its entry or has another one. Ask the rights panel to compare the two and to log the right entry, which takes a day. Until then, use only an address and a number from an official directory.

# Values: $subject
case_mail-for-certificate = The address is the one in the register. The answer is encrypted to the authority's certificate, { $subject }.

case_mail-goes-unsigned = The letter and the certificate of authenticity go without a signature. If the authority needs one, send a signed copy as well.
case_mail-with-passphrase = The address is the one in the register. The answer is encrypted with a passphrase, which you see once and give to the authority by telephone.
case_mail-unusable-certificate = The authority's certificate has expired or cannot be used for encryption. Ask for a new one.
case_mail-not-sent = The answer was not sent
case_mail-too-large = The answer has more than 16 MB, which is too much for an e-mail. Download it, and deliver it in another way.
case_mail-no-records = This console cannot get the opened records. Only a clerk who can download them can send them, and only while they are kept.
case_mail-call = Give the passphrase by telephone
case_mail-call-hint = The encrypted answer is on its way. Call the number in the register, and never put the passphrase into an e-mail. The hyphens are part of it.
case_mail-passphrase = Passphrase
case_mail-shown-once = The passphrase is stored nowhere, and is not shown again. If it is lost, send the answer again.
case_mail-passphrase-given = I have given the passphrase
case_mail-passphrase-open = The answer has been sent, but the authority cannot open it without its passphrase.
case_mail-item-reply = Reply
case_mail-item-bounce = Report of a failed delivery
case_mail-sender-uploaded = The files were uploaded, so the desk has not checked their sender.
case_mail-sender-verified = Verified sender: the desk's mail server vouches for the address, and it is in the register.
case_mail-sender-other-authority = The sender is a registered authority, but not the one that the order names.
case_mail-sender-unregistered = The desk's mail server vouches for the sender's address, but it was not found in the register when the e-mail arrived, or the desk did not record that yet.
case_mail-sender-lookup-failed = The sender is not verified yet, because a DNS look-up failed. That is no sign of a forgery. A new e-mail from the authority is checked again.
case_mail-sender-unverified = Unverified sender: the desk's mail server does not vouch for the address, so anybody could have sent this e-mail.
case_mail-reviewer-unread = The desk has an unread message about this order, which may correct or withdraw it. Wait with your decision until a clerk has read it.
case_mail-reviewer-unknown = Whether the desk has an unread message about this order could not be checked. Load the page again.
case_mail-reviewer-corrected = This is a corrected order. No decision or call-back for the earlier version counts for it.

# Values: $address
case_mail-sent-acknowledgement = Acknowledgement to { $address }

# Values: $address
case_mail-sent-letter = Letter to { $address }

# Values: $address
case_mail-sent-answer-for-certificate = Answer to { $address }, for its certificate

# Values: $address
case_mail-sent-answer-with-passphrase = Answer to { $address }, with a passphrase

case_mail-delivery-waiting = Being sent
case_mail-delivery-failed = Sending failed
case_mail-delivery-sent = Sent
case_mail-delivery-bounced = Undeliverable
case_mail-delivery-confirmed = Receipt confirmed

## case_page: The texts of a case's page at an intake desk.

case_page-received = Received
case_page-arrived = Arrived
case_page-answered-meaning = The authority has been sent the answer to its whole order.
case_page-also = Also to do:
case_page-history = History
case_page-comments = Comments
case_page-add-comment = Add a comment
case_page-comment-label = Comment for your colleagues. It never leaves the desk.
case_page-save-comment = Save the comment
case_page-commented = commented
case_page-comment-length = The comment is empty or too long, or the case has no room for more comments.
case_page-unsigned = A colleague has yet to sign the transcription
case_page-take-over = Enter it in my name
case_page-take-over-hint = Only the clerk who entered the order can sign. Use this button only if that clerk is away. It stops the unsigned requests and enters them again in your name. You then compare and sign them.
case_page-not-unsigned = No request of this case waits for a colleague's signature any more. Open the case again.
case_page-entering = Not all of the order's requests are entered yet. The desk keeps trying by itself.
case_page-more = More about this case
case_page-order = What the order says
case_page-request = Reviewers and commands know this request as
case_page-enter-again = Change the order, or enter it again
case_page-sign-later = Sign on a separate page
case_page-just-compared = You have just compared your typing with the original. Sign that they match. Then a colleague calls the authority back.
case_page-answer = The answer
case_page-open-and-send = Open the records and send the answer
case_page-only-open = Open the records, and read the answer first
case_page-by-hand = Download it, or send it in another way
# Values: $until
case_page-package = This file has the records, a letter and a list of its files. It is kept until { $until }.
case_page-held-back = Held back
case_page-released = Released
case_page-released-meaning = Records or the result of a search have been released, and the answer has not been sent.
case_page-to-send = To send
case_page-to-send-meaning = An answer, its passphrase or a confirmation has yet to reach the authority.
case_page-latest-comment = Latest comment
case_page-commented-mail = commented on an e-mail
case_page-unsaved-text = This text is not saved. If you choose the other button again, it is lost.
case_page-unconfirmed = The order goes to the reviewers once it has been confirmed.

## cases: The texts for finding cases, and for a case's summary, next steps and timeline.

cases-one-case = 1 case

# Values: $first, $last, $all
cases-range-of-cases = Cases { $first } to { $last } of { $all }

# Values: $count
cases-on-this-page = Cases on this page: { $count }

# Values: $named, $more (number)
cases-and-more = { $named } and { $more } more

# Values: $authority, $data, $subjects
cases-demand-with-search = { $authority } asks who is behind { $subjects }, and for { $data } of the accounts found.

# Values: $authority, $data, $subjects
cases-demand-for-accounts = { $authority } asks for { $data } linked to { $subjects }.

cases-title = All cases
cases-search = Search the cases
cases-search-hint = Enter a case number, an authority, its reference or a clerk. Accounts cannot be searched.
cases-find = Search
cases-state = State
cases-totals = Cases by state
cases-all = All
cases-open = In progress
cases-granted = Granted
cases-ended = Refused or ended
cases-one-state = One state
cases-released = Released
cases-used = Opened or searched
cases-withdrawn-or-recalled = Withdrawn or recalled
cases-none-found = No request matches. Check the spelling, use fewer words, or choose another state.
cases-pages = Pages
cases-newer = Newer cases
cases-older = Older cases
cases-previous-page = Previous page
cases-next-page = Next page
cases-received = Entered
cases-next-step = Next step
cases-in-charge = In charge
cases-number = Case number
cases-jurisdiction = Jurisdiction
cases-arrivals = Files without a request
cases-closed-arrival = Closed
cases-in-holds = Search the holds instead
cases-all-open = See all cases in progress
cases-only-entered = Orders that have yet to be entered are among the cases in progress.
cases-missed = Not opened in time
cases-missed-meaning = The request was approved, but it expired before the recipient used it.
cases-wrongly-entered = Entered incorrectly
cases-wrongly-entered-meaning = The request was refused because of how it was entered. The order itself was not refused.
cases-voided = Outdated
cases-voided-meaning = The policy has changed or records were retracted since the request was entered, so it cannot be answered.
cases-answer-sent = Answer sent
cases-answer-sent-meaning = The records were opened and sent to the authority.
cases-no-objection = No rule stands against the request.
cases-waiting = Waiting for others
cases-missed-task = Settle the expired request
cases-missed-hint = If the order is still valid, enter it again. Otherwise ask the authority for a new one. Then mark this request as done.
cases-check-task = Automatic check of the order
cases-approve-task = Decision of the reviewers
cases-release-task = Final check and release
cases-recipient-task = Collection by the recipient
cases-notice-task = Notice to the user
cases-servers = The committees' servers
cases-any-clerk = Any clerk
cases-only-search = This request only finds out whose number or address that is.
cases-expires-first = The order expires before that, and no records open after
cases-summary = The order in brief
cases-requires = The rule requires:
cases-timeline = Timeline
cases-no-timeline = The timeline cannot be read at the moment. Reload the page in a minute.
cases-arrived = The authority's files arrived
cases-typed = typed the order in for a clerk to check
cases-entered = entered the request
cases-approved = approved the request
cases-cleared = let the request go on
cases-confirmed = confirmed the decision
cases-taken-back = took the decision back
cases-not-released = did not release its share
cases-was-refused = The request was refused
cases-replaced = A corrected request replaced this one
cases-lapsed = The request's time ran out
cases-stopped = stopped the request
# The reasons for which a desk stops a request. The English ones are those in the audit log.
cases-stop-withdrawn = the authority has withdrawn the order
cases-stop-withdrawn-unsent = the authority has withdrawn the order before its answer was sent
cases-stop-corrected = the authority has corrected the order
cases-stop-retyped = the order was entered again with changes
cases-stop-taken-over = a colleague has taken the order over
cases-stop-cancelled = its entry was cancelled
cases-searched = made the search
cases-opened = opened the records
cases-sent = sent the reply to the authority
cases-details = Technical details
cases-unreadable-order = Do not approve this request. Reload the page in a minute, and tell the console's operator if this message stays.
cases-other-order = The request asks for something that the order does not say. Refuse it.
cases-assumed = This value was derived from the file. Compare it with the original.
cases-remarks = Some parts of the file were unclear. Compare the order with the original.
cases-no-reminders = This list is incomplete: holds, notices to users or changes to the register could not be read. Reload the page in a minute.
cases-incomplete-look = Something could not be read or sent, so this page may be incomplete. Reload it in a minute.
cases-thousands-separator = ,

# Names the people who may call the authority back about a request that `clerk` entered.
# Values: $clerk
cases-colleague-of = A colleague of { $clerk }

cases-reason = Reason:
cases-refused = refused:
cases-one-member = committee member
cases-several-members = committee members
cases-assessed = checked the order automatically
cases-released-its-share = released its share
cases-released-by-other = released their shares
cases-denial-cleared = confirmed the answer that there are no records

# Says until when a request's records can be opened.
# Values: $until
cases-how-to-open = The records open only once, and cannot be opened after { $until }.

cases-demand-phones = the phone numbers
cases-demand-addresses = the IP addresses
cases-demand-both = the phone numbers and IP addresses

# Says which period an order covers.
# Values: $from, $to
cases-period = The period runs from { $from } to { $to }.

# Quotes the conduct that an order describes.
# Values: $conduct
cases-conduct = The alleged conduct is “{ $conduct }”.

## codes: The states of a request, and the names of other fixed values.

codes-state-in-review = In review
codes-state-in-review-meaning = Both committees decide.
codes-state-approved = Approved
codes-state-approved-meaning = The committees' machines check everything once more.
codes-state-releasing = Being released
codes-state-releasing-meaning = The first members have released their part.
codes-state-disclosed = Ready to open
codes-state-disclosed-meaning = The recipient can open the records.
codes-state-delivered = Records opened
codes-state-delivered-meaning = The recipient has opened the records.
codes-state-no-data = No records
codes-state-no-data-meaning = No such records were found.
codes-state-refused = Refused
codes-state-refused-meaning = Nothing is disclosed.
codes-state-recalled = Recalled
codes-state-recalled-meaning = The request was stopped, or a later one has taken its place.
codes-state-lapsed = Lapsed
codes-state-lapsed-meaning = Its time has run out. Nothing is disclosed.
codes-state-triage = Being checked
codes-state-triage-meaning = The committees' machines check the order against the rules.
codes-state-incomplete = Incomplete
codes-state-incomplete-meaning = Something must be added or corrected, or the authority called back.
codes-state-held-for-authority = With the enforcing authority
codes-state-held-for-authority-meaning = The enforcing authority can still object.
codes-state-escalated = With the rights panel
codes-state-escalated-meaning = The rights panel decides whether the case goes on.
codes-state-withdrawn = Withdrawn
codes-state-withdrawn-meaning = The request was withdrawn before anything was disclosed.
codes-state-closed = Closed
codes-state-closed-meaning = The records have been opened, and notice to the person is settled.
codes-state-failed = Failed
codes-state-failed-meaning = It was approved, but too many members refuse to release the records.
codes-category-subscriber = A user's phone number
codes-category-identification = Data to identify a user, including IP addresses
codes-category-traffic = Traffic data, including IP addresses over a period
codes-purpose-identify = To identify a person
codes-purpose-history = To see which addresses were used over time
codes-purpose-search = To find out whose phone number or IP address it is
codes-none = None: this only finds out who used a number or an address
codes-instrument-production = European Production Order
codes-instrument-preservation = European Preservation Order
codes-priority-routine = Routine
codes-priority-high = High priority
codes-priority-emergency = Emergency: a life is in danger
codes-committee-workflow = Workflow committee
codes-committee-legal-review = Legal review committee
codes-seat-seat = seat

## codes, state: The states of a search.

codes-search-state-disclosed = Ready to search
codes-search-state-disclosed-meaning = The recipient can find out who used the number or address.
codes-search-state-delivered = Searched
codes-search-state-delivered-meaning = The recipient has made the search, and knows its result.
codes-search-state-no-data = Nothing to search
codes-search-state-no-data-meaning = No records of that time can be searched.
codes-search-state-failed = It was approved, but too many members refuse to take part in it.

## codes, refusal: A short description of a refusal code.

codes-refusal-authenticity = it may be forged
codes-refusal-invalid-issuing-authority = this authority may not order it
codes-refusal-incomplete = something is missing
codes-refusal-manifest-errors = it has an obvious error
codes-refusal-insufficient-information = more information is needed
codes-refusal-service-not-covered = the law does not cover these data
codes-refusal-offence-not-covered = the offence does not justify disclosure
codes-refusal-overbroad = it asks for too much
codes-refusal-not-reachable-use-mla = it must come through mutual legal assistance
codes-refusal-conflict-of-law = another state's law forbids it
codes-refusal-immunity-or-privilege = an immunity or privilege protects the person
codes-refusal-press-or-expression = it affects the freedom of the press or of expression
codes-refusal-political-offence = the offence is political
codes-refusal-fundamental-rights = it endangers fundamental rights
codes-refusal-ne-bis-in-idem = the person has already been tried
codes-refusal-not-suspect = the person is not a suspect
codes-refusal-data-not-held = there are no such records
codes-refusal-expired = the order has expired
codes-refusal-de-facto-impossibility = it cannot be done
codes-refusal-enforcing-authority = the enforcing authority objects
codes-refusal-duplicate = it repeats an earlier order

## codes, issuer: The role in which an order was issued.

codes-issuer-judge = A judge
codes-issuer-court = A court
codes-issuer-investigating-judge = An investigating judge
codes-issuer-prosecutor = A public prosecutor
codes-issuer-police = The police
codes-issuer-agency = Another agency of the state
codes-issuer-grand-jury = A grand jury
codes-issuer-independent-authoriser = An independent body that authorises orders
codes-issuer-central-authority = A central authority for mutual legal assistance

## codes, subject: The subject's role in the case, such as suspect or witness.

codes-subject-suspect = Suspect
codes-subject-accused = Accused
codes-subject-convicted = Convicted
codes-subject-victim = Victim or missing person
codes-subject-witness = Witness
codes-subject-unstated = The order does not say

## codes, victim: The kind of person whose life is in danger.

codes-victim-child = A child
codes-victim-known-person = One or more known people
codes-victim-public = The public
codes-victim-subject = The user

## codes, case type: A type of case.

codes-case-type-child-exploitation = Child sexual abuse or exploitation
codes-case-type-corruption = Corruption or bribery
codes-case-type-cybercrime = Cybercrime
codes-case-type-defamation = Defamation
codes-case-type-drugs = Drugs
codes-case-type-harassment = Harassment or threats
codes-case-type-hate-speech = Hate speech
codes-case-type-human-trafficking = Human trafficking
codes-case-type-missing-person = A missing person
codes-case-type-money-laundering = Money laundering
codes-case-type-fraud = Fraud
codes-case-type-sexual-abuse = Sexual abuse or exploitation
codes-case-type-theft = Theft
codes-case-type-terrorism = Terrorism or a threat to the public
codes-case-type-violence = Violence
codes-case-type-other = Another kind
codes-case-type-not-specified = The order does not say

## codes, statement: Describes a logged statement, given its code.

codes-statement-called-back = has called the authority back
codes-statement-transcribed = has signed the transcription
codes-statement-notified = has notified the enforcing authority
codes-statement-enforcing-cleared = states that the enforcing authority does not object
codes-statement-enforcing-objected = states that the enforcing authority objects
codes-statement-validated = has handed in the order's validation
codes-statement-annulled = states that a court has annulled the order
codes-statement-notice-settled = states that notice to the person is settled
codes-statement-withdrawn = states that the authority has withdrawn the order
codes-statement-mailbox-checked = states that the mailbox has no correction or withdrawal, so that the order can be answered without the desk
codes-statement-reinstated = states that the order has not ended after all

## codes, obstacle: Explains why a reviewer cannot decide on a case, given the approver's code for
## the reason.

codes-obstacle-decided = You or a colleague who shares your seat has decided on this case already.
codes-obstacle-own-request = You entered this request, so others must decide on it.
codes-obstacle-key-too-new = Some of these records are older than your passkey, which counts for them only in requests entered a day after its certification. Decide with an older key file (“bailiwick review”), or have the request entered again later.
codes-obstacle-no-key = Your organisation's trust file does not name your passkey. Ask whoever keeps that file.
codes-obstacle-no-passkey = You have no passkey for decisions here. Ask the console's operator for an invitation.
codes-obstacle-taken-back = You have taken a decision back. To make the same one again, you need your key file (“bailiwick review”).
codes-obstacle-other = There is nothing for you to decide at the moment.

## decide: The texts of the page that asks for a signature.

# Values: $records, $accounts (number), $recipient, $authority, $reference
decide-approval = { $accounts ->
    [0] You approve the disclosure of { $records } of the order's accounts to { $recipient }, as requested by { $authority } ({ $reference }).
    [one] You approve the disclosure of { $records } of { $accounts } account to { $recipient }, as requested by { $authority } ({ $reference }).
   *[other] You approve the disclosure of { $records } of { $accounts } accounts to { $recipient }, as requested by { $authority } ({ $reference }).
}

decide-refused-at-once = Your committee can then no longer approve the case: it is refused at once.

# Values: $needed (number), $left (number)
decide-still-needed = { $needed ->
    [one] { $left ->
        [one] Your committee then needs { $needed } more approval. { $left } member can still give one.
       *[other] Your committee then needs { $needed } more approval. { $left } members can still give one.
    }
   *[other] { $left ->
        [one] Your committee then needs { $needed } more approvals. { $left } member can still give one.
       *[other] Your committee then needs { $needed } more approvals. { $left } members can still give one.
    }
}

decide-title = Sign your decision
decide-is-final = You can take a decision back until the records are released or the case is refused. After that it is final.
decide-to-panel = The rights panel decides first whether the case goes on.
decide-take-back-title = Take your decision back
decide-taken-back = It then no longer counts. To make the same decision again, you need your key file (“bailiwick review”).
decide-answers = Your answers: you sign a digest of them
decide-sign = Sign with your passkey
decide-rule = If your security key is asked for at any other time, stop and call us.
decide-back = Back to the case, without signing

# Values: $recipient, $authority, $reference
decide-search-approval = You approve that { $recipient } finds out who used the phone numbers and IP addresses in the order from { $authority } ({ $reference }). No records are disclosed.

# Values: $authority, $reference, $reason
decide-refusal = You refuse the request from { $authority } ({ $reference }). Your reason: { $reason }.

# The prompt for taking a decision back, from the authority and its reference.
# Values: $authority, $reference
decide-take-back = You take back your decision on the request from { $authority } ({ $reference }).

## desk: The texts of an intake desk's pages.

# The accessible name of the navigation tabs.
desk-parts = Sections of the console

desk-tasks = To do
desk-panel = Rights panel
desk-orders = Enter an order
desk-task = What to do
desk-contact = Contact in the register
desk-no-tasks = There is nothing to do.
desk-no-panel = Nothing waits for the rights panel.
desk-panel-hint = Each member opens the request here, reads the order and decides. If the order was not entered in this console, a reviewer shows it to you.
desk-more = This list shows only the most urgent tasks. There are more.

# The heading of the list of requests in progress.
desk-going-on = Cases that wait for others

desk-drop = Drop the file that the authority sent, with everything that came with it.
desk-drop-again = Drop the order of this request again, or the corrected one. Then choose what is still asked for.
desk-unreadable = These files contain no order that this program can read

# The description of the file formats that the console can read.
desk-readable = It reads messages in the format ETSI TS 103 120 (XML or JSON), orders that an officer has signed with this program (JSON), and forms that somebody has filled in (TOML or JSON). If the order came on paper or as a PDF, drop the scan or the PDF, and type in what it says.

desk-files = The order, and the files that came with it
desk-files-hint = An e-mail (.eml), a PDF, a scan or an ETSI message, up to 32 MB in all. The files are kept as a case, and its deadline runs.
desk-read = Read the files

# The headline of an order whose authority is not known yet.
desk-an-order = An order

desk-ready = This order can be entered
desk-ready-again = This order has been entered before
desk-ready-hint = Its officer has signed it, and nothing is missing.
desk-not-ready = This order cannot be entered yet
desk-unsigned = The authority's officer has not signed it, and the policy accepts nothing that came with it instead. Send it back to be signed, then enter the signed file as a new order.
desk-other-files = It lists other files than those that you dropped. Drop it again with everything that came with it.
desk-no-paper = Drop the scan or the PDF of the order, too: a digest of it is part of what is entered.
desk-other-case = It belongs to another case than the request that you are replacing.
desk-said = What it says
desk-asked-data = Asks for
desk-found = What would be found
desk-remarks = Check this before you go on
desk-untried = No rules have been checked yet: too much is missing.
desk-would-refuse = Would be refused
desk-would-return = Would be incomplete
desk-would-ask = A person decides
desk-next = What to do next
desk-to-sign = Have the order signed
desk-to-sign-hint = The authority's officer signs this file on their own device, and sends it back:
desk-take-order = Download the order to sign
desk-enter = Enter the order
desk-enter-hint = You cannot decide on a request that you have entered.

# The title of the search that an order needs if it names a phone number or IP address.
desk-search = Search for the person first

desk-search-hint = The order names somebody by a phone number or an IP address. Both committees decide whether you may find out whose it is. After that, the page of the case leads you on to the order.

# The warning that a restore or a recovery may have lost records that concern an order.
# Values: $places
desk-may-be-lost = After a system failure, such records may have been lost in { $places }. An account that seems to have none may have had some, and a phone number may have passed to another account. The answer to the authority says so.

# The banner that says that a search found no subject, which is followed by a command.
desk-nobody-found = The search has found nobody. This command writes the letter to the authority, and names any records that could not be searched. Replace ORDER with the file of the order:

# The label of the choice among several people who used the same number or address. The hint names
# that number or address.
desk-meant = Whom does the order mean?

desk-place = In which jurisdictions
desk-place-hint = A request is entered in each of them, and decided separately.

# Values: $jurisdiction
desk-leads = { $jurisdiction } leads this order, so it is entered there with or without records.

# Values: $jurisdiction
desk-lead-missing = { $jurisdiction } leads this order. Until you enter it there, the authority cannot be told that no data are held.

desk-panel-refused-part = A rights panel has refused another part of this order, so this part was not entered. Send the refusal. If the authority answers the panel's doubts, enter the refused part again, and then this one once that panel has consented.
desk-recipient = Who receives the records
desk-recipient-hint = Only this recipient's key opens them.

# The label of the recipient field for a search.
desk-searcher = Who makes the search

desk-searcher-hint = Only this recipient's key shows who was found.
desk-dual = Where else is the conduct an offence?
desk-conflict = Does another state's law forbid the disclosure?
desk-protected = Is the person specially protected?

# The hint that an unanswered finding counts as not checked.
desk-unchecked-hint = If you leave this open, it counts as not checked, and the order comes back as incomplete.

desk-less = Ask for less than the order does
desk-less-hint = Remove what is not needed.
desk-cap = Maximum number of records
desk-cap-hint = If more are found, the order is not entered.
desk-entered = The order has been entered
desk-entered-again = This order was entered before

# The heading that confirms that a search was entered.
desk-search-entered = The search has been entered

desk-search-entered-again = This search was entered before
desk-not-entered = It was not entered here.
desk-before-restore = This order may have been answered already, because earlier requests were lost when a backup was restored. Check your files, and withdraw the new request if it was.
desk-answered-before = An order with this authority and reference was answered before a backup was restored. Withdraw the new request if it is for the same order.
desk-entered-nowhere = Nothing was entered in any of these jurisdictions.
desk-partly-entered = Only a part of the order has been entered

# Values: $places
desk-enter-in = Enter the order in { $places }
desk-missing-hint = There may be records there, so every answer but a refusal is partial until then. If you leave a jurisdiction out, the answer says nothing about it.
desk-look-up-again = Repeat the failed look-ups

# Values: $place
desk-leave-out = Leave { $place } out of the answer
desk-not-applied = A request for this order is already open, so your changes were not applied. To correct it, replace it on the case's page.
desk-entered-yourself = You have already entered it: this is the same request.
desk-see-request = See the request
desk-back-to-order = Back to the order
desk-nothing-to-do = There is nothing for you to do.
desk-not-released = The approvers refuse to release the records, for the reasons below. If those do not say what to do, tell the administrators of both organisations. If the request is above a budget, they can raise it, and the request then goes on without new approvals.
desk-release-hint = If this lasts longer than a quarter of an hour, ask the administrators of both organisations. The budget for today may be used up. They can raise it, and it begins again at midnight UTC.

# The to-do text that is shown if the clerk left a finding unanswered that the approvers need.
desk-findings = Answer what was left open

desk-findings-hint = The checks need an answer that was left open when this was entered. If you entered it here, choose “Ask for less, or correct it”, drop the order again, and answer. If a command entered it, run that command again with --findings.

# The text that introduces the shell commands for signing a statement, shown to a user whose passkey
# may not sign it. `by_file_yet` is used instead while the servers accept no passkeys at all.
desk-by-file = Your passkey cannot sign this. Somebody with the right key file can, on their own device:

desk-by-file-yet = Passkeys cannot sign this until every server has been updated. Until then, sign it with a key file on your own device:
desk-called = Contact that you called
desk-validation = The file from the validating authority
desk-state = State what has happened
desk-sign-statement = Sign your statement

# The warning for a statement that stops any further disclosure.
desk-ends = After that, nothing more is disclosed for this request.
desk-ends-order = After that, nothing more is disclosed for this order, in any jurisdiction. Only two people together can revoke it, and one of them must be a legal reviewer.
desk-reinstates = Once two people have stated this within 72 hours, and one of them is a legal reviewer, the order can be entered again. It is then judged anew.

# The warning before a user ends the secrecy of an order that no approver has read.
desk-unread = No committee member has read this order. Check in the order itself that it is no longer secret: once you have signed, anybody may learn of it.

# The advice to check a signed statement on another device (a second look), shown for a statement
# that lets the request proceed.
desk-look-again = No records are released in the first minutes after you sign. Use this time to ask a reviewer to check on another device: their page of this request shows what was signed. If that is not what you meant to sign, withdraw the request.
desk-panel-look-again = No records are released in the first minutes after you sign. Use this time to ask a reviewer to check on another device: their page of this request shows what was signed. If that is not what you meant to sign, ask a clerk to withdraw the request.

desk-stated = Your statement is logged
desk-stated-hint = This page shows what follows from it.
desk-clear = Let the request go on
desk-panel-final = You can decide only once: this decision cannot be changed.
desk-answer-order = Further files (rarely needed)
desk-answer-hint = Add the authority's certificate if it sent one after the order.
desk-open-answer = Open the records

# The to-do text for running an approved search. The following fields explain how to run it,
# introduce the command, and name the files to upload afterwards.
desk-find = Find out whose it is

desk-find-hint = Whoever has the recipient's key runs this command, and gives you the file that it writes. Drop that file here, with the order: then you can enter the order about the person who was found.

# The explanation that replaces `find_hint` once the search has been run.
desk-found-hint = The search has been made. Ask whoever has the recipient's key for the file with its result. Drop that file here, with the order: then you can enter the order about the person who was found.

desk-by-recipient = On the recipient's device:
desk-found-files = The file from the search, and the order with everything that came with it
desk-letter = Write to the authority
desk-letter-kind = Type of letter
desk-plain-letter = A letter
desk-annex = The European form (Annex III)
desk-own-language = The authority's language
desk-write = Write the letter
desk-letter-text = Text of the letter
desk-letter-edit-hint = Correct the text where needed, and fill in any blanks (______). A line of === makes the line above it a heading, and [x] is a ticked box. Your changes are not saved here, so keep the PDF.
desk-download-pdf = Download as PDF
desk-unprintable = The PDF cannot show these characters. Remove them, or download it again to have their codes printed instead:
desk-sent = Mark as sent
desk-sent-hint = The case stays under “To do”, with its deadline, until you record that the authority has been sent its answer or the refusal.
desk-answer-due = Answer the authority by
desk-send-answer = Send the answer
desk-send-answer-hint = Download the answer, send it to the authority, and then mark it as sent.

# The to-do text that is shown if the approvers refused a request because of how it was entered.
desk-enter-again = Enter the order again

desk-enter-again-hint = The committee members refused how this request was entered, and not the order: there is nothing to tell the authority. Correct what they object to, and drop the order again.
desk-voided-hint = The policy has changed, records were retracted or a check was missed, and the authority still waits. The next page has the whole order and the earlier findings. If this request asked for less, narrow it again. Everybody then signs the new request.
desk-was-narrowed = The earlier request covered only a part of the order. I have checked its history, and chosen nothing below that was refused or withdrawn.
desk-done = Mark as done
desk-replace = Ask for less, or correct it
desk-replace-hint = A new request takes the place of this one, and everybody decides again.
desk-withdraw = Withdraw the request
desk-withdraw-reason = Reason
desk-withdraw-hint = It appears in the log, so do not name anybody.
desk-back-to-request = Back to the case
desk-encrypted-to = Encrypted to the authority's certificate:
desk-has-escapes = The PDF cannot show some characters, and has their Unicode code points instead.

# The number of tasks, and how many of them are overdue.
# Values: $tasks (number), $overdue (number)
desk-counts = { $overdue ->
    [0] { $tasks ->
        [one] { $tasks } task.
       *[other] { $tasks } tasks.
    }
   *[other] { $tasks ->
        [one] { $tasks } task, { $overdue } overdue.
       *[other] { $tasks } tasks, { $overdue } overdue.
    }
}

# Values: $count (number)
desk-missing = { $count ->
    [one] 1 detail is missing: fill it in.
   *[other] { $count } details are missing: fill them in.
}

# Values: $jurisdiction
desk-no-policy = It comes from { $jurisdiction }, for which this desk has no policy.

# Values: $jurisdiction
desk-no-objection = Judging by the order alone, no rule of { $jurisdiction } stands in its way.

# Values: $jurisdiction
desk-objections = These rules of { $jurisdiction } need attention:

# Values: $jurisdictions
desk-found-in = There are records in { $jurisdictions }.

# Values: $jurisdictions
desk-none-in = There are no records in { $jurisdictions }.

# Values: $jurisdictions
desk-unknown-in = No answer from { $jurisdictions }: there may be records there, too.
desk-only-newest = This look-up counts only each account's newest address among the jurisdictions that accept the order.

# A search result from the number or address, the jurisdiction, and the number of people found.
# Values: $subject, $jurisdiction, $count (number)
desk-people-found = { $count ->
    [0] { $subject } ({ $jurisdiction }): nobody was found.
    [one] { $subject } ({ $jurisdiction }): 1 account was found.
   *[other] { $subject } ({ $jurisdiction }): { $count } accounts were found.
}

# Values: $subject
desk-meant-hint = Several accounts have used { $subject }. If you cannot tell which one is meant, ask the authority for the exact time.

# The number of a person's records, and the times of the first and the last.
# Values: $count (number), $first, $last
desk-records-from = { $count ->
    [one] 1 record, { $first }
   *[other] { $count } records, { $first } – { $last }
}

# Values: $field, $value
desk-changed-meanwhile = “{ $field }” was changed after you opened this page, so your entry “{ $value }” was not saved. The form shows the saved value.

# Values: $person
desk-entered-before = { $person } has already entered it: this is the same request.

# Values: $count (number)
desk-asked-elsewhere = { $count ->
    [one] 1 request elsewhere concerns the same accounts or the same order.
   *[other] { $count } requests elsewhere concern the same accounts or the same order.
}

# The signing prompt from the authority, its reference, and the stated fact.
# Values: $authority, $reference, $fact
desk-you-state = For the request from { $authority } ({ $reference }), you state: “{ $fact }.”

# The prompt for letting a request proceed, from the authority and its reference.
# Values: $authority, $reference
desk-panel-clears = As a member of the rights panel, you let the request from { $authority } ({ $reference }) go on to the reviewers.

# The prompt for a panel's refusal, from the authority, its reference and the reason.
# Values: $authority, $reference, $reason
desk-panel-refuses = As a member of the rights panel, you refuse the request from { $authority } ({ $reference }). Your reason: { $reason }.

# Values: $contact
desk-call = Call { $contact }. Never use a number from the order: whoever forges an order puts their own number in it.

## desk_tables: The texts for enumerated values on an intake desk's pages: kinds of task, and the
## fields of an order with their options.

desk_tables-you-have-decided = You have decided
desk_tables-decide-whether-request-goes = Decide whether the request goes on
desk_tables-request-now-waits-other = The request now waits for other members of the panel to decide.
desk_tables-read-order-before-answer = Read the order before you answer the checklist. If it is not on this page, ask a reviewer to show it to you. Each member of the panel decides separately.
desk_tables-option-terms-violation = Yes
desk_tables-option-terms-violation-no = No
desk_tables-kind-phone = Phone numbers
desk_tables-kind-ip = IP addresses
desk_tables-no = No
desk_tables-conflict-possible = Perhaps: the rights panel decides
desk_tables-conflict-confirmed = Yes
desk_tables-i-have-checked = I have checked: none of these

## desk_tables, task: The short title of an entry in the clerks' to-do list.

desk_tables-task-transcription = Sign the transcription
desk_tables-task-call-back = Call the authority back
desk_tables-task-correction = Ask the authority for a correction
desk_tables-task-signature = Ask for the signed order
desk_tables-task-notification = Notify the enforcing authority
desk_tables-task-clearance = Ask whether the enforcing authority objects
desk_tables-task-panel = Decision of the rights panel
desk_tables-task-validation = Ask for the order's validation
desk_tables-task-letter = Reply to the authority

## desk_tables, how: The instructions for an entry in the clerks' to-do list, without the contact to
## call.

desk_tables-how-transcription = The person who entered the order compares it with the original once more, and signs. Then a colleague calls the authority back.
desk_tables-how-call-back = Take the number from the register of authorities. Somebody other than the person who entered the request must call, and sign a statement of what the authority said.
desk_tables-how-correction = Write the letter on this page. When the corrected order arrives, enter it in place of this request.
desk_tables-how-signature = Nobody can approve the request before that. When the signed order arrives, enter it: it takes the place of the unsigned one.
desk_tables-how-notification = Send it the order's certificate, and sign a statement that you did.
desk_tables-how-clearance = The records go out when its time is over. If it answers before then, two people sign a statement of what it said.
desk_tables-how-panel = Each member of the panel decides separately. The request goes on only when enough of them have decided.
desk_tables-how-validation = Another authority must confirm with its signature that the order is justified. Hand in the file that it sends.
desk_tables-how-letter = Write the letter on this page, and mark it as sent when you have sent it.

## desk_tables, field: The labels of an order's fields.

desk_tables-field-forum = State that issued it (such as DE)
desk_tables-field-instrument = Kind of order
desk_tables-field-legal-basis = Legal basis
desk_tables-field-authority = Issuing authority
desk_tables-field-officer = Who signed it
desk_tables-field-issuer = In which role it was issued
desk_tables-field-validator-kind = In which role it was validated
desk_tables-field-validator-authority = Validating authority, as in the register
desk_tables-field-reference = Case reference
desk_tables-field-offence-code = Offence
desk_tables-field-offence-label = The conduct in words
desk_tables-field-offence-maximum-years = Maximum sentence in years
desk_tables-field-case-type = Kind of case
desk_tables-field-subject-role = The person's role in the case
desk_tables-field-terms-violation = Does the conduct violate your terms of service?
desk_tables-field-priority = Urgency
desk_tables-field-threat-victim = Whose life is in danger
desk_tables-field-threat-statement = What the danger is
desk_tables-field-issued-at = Issued at (UTC)
desk_tables-field-valid-from = Valid from (UTC)
desk_tables-field-valid-until = Valid until (UTC)
desk_tables-field-scope-subjects = Accounts, numbers and addresses, one per line
desk_tables-field-scope-kinds = Which records
desk_tables-field-scope-purpose = Purpose
desk_tables-field-scope-last-address = Which IP addresses
desk_tables-option-last-address = Only the last address
desk_tables-option-last-address-no = Those of a period
desk_tables-field-scope-from = The period begins (UTC)
desk_tables-field-scope-to = The period ends (UTC)
desk_tables-field-law = The law that this means
desk_tables-field-answer-by = The order's own deadline (UTC)
desk_tables-field-scope-extent = How the order describes the period
desk_tables-extent-stated = With a start and an end, or not at all
desk_tables-extent-to-date = From a start “to date”
desk_tables-extent-all = All addresses or numbers on record
desk_tables-extent-other = In another way, such as “the last 30 connections”

## desk_tables, dual: The clerk's finding on dual criminality: whether the conduct is also an
## offence where the records are kept, and where the provider is established.

desk_tables-dual-where-records-where = Where the records are, and where we are
desk_tables-dual-only-where-records = Only where the records are
desk_tables-dual-only-where-we-are = Only where we are
desk_tables-dual-nowhere-else = Nowhere else

## desk_tables, protected: A class of specially protected people.

desk_tables-protected-journalist = A journalist, or their source
desk_tables-protected-lawyer = A lawyer
desk_tables-protected-member-of-parliament = A member of a parliament
desk_tables-protected-refugee = A refugee or asylum seeker
desk_tables-protected-non-governmental = A non-governmental organisation or its staff

## enrol: The texts of the pages for enrolling passkeys.

enrol-title = Create your passkeys
enrol-unknown-code = This code does not work. It can be used once, within 24 hours: ask for a new one.
enrol-code = Code
enrol-next = Continue
enrol-first-step-1-4 = Step 1 of 4: create the passkey that signs you in. Save it on this computer.
enrol-first-step-2-4 = Step 2 of 4: try the passkey that signs you in.
enrol-second-step-3-4 = Step 3 of 4: create the passkey that signs your decisions. Have your security key ready.
enrol-second-step-4-4 = Step 4 of 4: try the passkey that signs your decisions.

# The introduction for all users. `only` and `made_one` are the instructions and the closing text for
# those who need only a sign-in passkey.
enrol-begin-one = Enter the code from your invitation. You then create the passkey that signs you in.

enrol-only-step-1-2 = Step 1 of 2: create your passkey. Save it on this computer.
enrol-only-step-2-2 = Step 2 of 2: try your passkey.
enrol-made-one = Your passkey is ready. You can sign in now.
enrol-make = Create the passkey
enrol-try-it = Try it
enrol-made = Your passkeys are ready. The second one counts as soon as the trust files name it.
enrol-send = Send this line to whoever keeps your organisation's trust file:
enrol-compare = They run it and call you. Read these digits and letters to each other over the phone:
enrol-wait = If they are the same, your passkey is entered. You will be told when it counts.
enrol-sign-in = Sign in

## enrolment: Why a new passkey cannot be enrolled.

enrolment-no-key = Your browser or password manager did not hand over the passkey's public key. Update it, or save the passkey somewhere else.
enrolment-other-key = This passkey has a type of key that is not supported. Use a device or password manager that offers ES256, EdDSA or RS256.
enrolment-not-verified = This passkey did not check who you are. Set a PIN or a fingerprint for it, and create it again.
enrolment-not-present = This passkey signed without asking you to confirm. Set it to ask every time, and create it again.
enrolment-address = This passkey signed for another address than the console's. Open the console at the address in your invitation, and start again.
enrolment-framed = Your browser reports that this page is embedded in another one. Open the console in its own tab, and create the passkey again.
enrolment-signature = The trial signature does not match the new passkey or this page. Create the passkey again, and choose the same one when you try it.
enrolment-malformed = Your device or password manager answered in a form that the standard for passkeys does not allow. Update it, or save the passkey somewhere else.

## erasure: The texts for the pages that erase a user's records, and for the letter to the user.

erasure-erasure = Erasure
erasure-title = Erase a user's records
erasure-intro = Use this page when a user asks for erasure. You see where they have records before anything is erased.
erasure-account = Account ID
erasure-account-hint = The ID under which your service stores the account. Do not enter a phone number.
erasure-account-error = Enter the account's ID
erasure-is-number = Enter the account's ID, not a phone number or an IP address
erasure-verified = Who is asking
erasure-is-owner = I have checked that the person who asks owns this account
erasure-verified-error = Confirm that the person owns the account
erasure-language = Language of the letter to the user
erasure-effect = This cannot be undone. Records that a hold, an open request or a legal duty protects are erased later, when that protection ends.
erasure-found-in = Has records in
erasure-empty-in = Has no records in
erasure-unknown-in = Could not be checked in
erasure-nowhere = No records were found. Check the account's ID before you sign.
erasure-done = The request is processed
erasure-done-hint = Download the letter now, and print this page for your file. Neither is kept.
erasure-partly = The erasure is not complete. Start it again later. It failed in:
erasure-erased = Erased
erasure-owed = Kept under a legal duty
erasure-held = Kept for a hold or a request
erasure-receipts = Receipts in the audit log
erasure-secret = A hold or an open request protects some records. The letter does not reveal this. Do not tell the user unless you are sure that you may.
erasure-letter = Letter to the user
erasure-addressee = To the holder of the account
erasure-subject = Your request for erasure
erasure-letter-erased = We have acted on your request under Article 17 of the General Data Protection Regulation (GDPR). We have erased the phone numbers and IP addresses that we had logged for your account, except for any that we must keep.
erasure-letter-kept = If the law requires us to keep a record, or it is needed for legal claims (Article 17(3) GDPR), it stays encrypted and is erased automatically as soon as that reason ends. We give this information to everyone who asks for erasure.
erasure-letter-rights = You have the right to lodge a complaint with a supervisory authority, and to seek a judicial remedy (Articles 77 and 79 GDPR).

## errors: Why a service refused a call, or why a file or a field cannot be read.

errors-server-does-not-accept = The server does not accept this. If you cannot see why, show the technical details to the console's operator.
errors-colon = :
errors-only-search-result = This is the result of a search: drop the order with it.
errors-empty-file = The file is empty.

## errors, explain read error: Explains why a file cannot be read as an order.

errors-read-error-too-long = The file is too large for an order.
errors-read-error-other-kind = The file is not an order to disclose or preserve data.
errors-read-error-field = A part of the file is missing or not valid.
errors-read-error-other = The file is damaged, or has a format that this program does not know.

## errors, field advice: Says what to enter into a field of the order form whose value is not valid.

errors-field-advice-scope-subjects = Answer the question about this line at the top of the page.
errors-field-advice-instant = Enter a real date and time.
errors-field-advice-choice = Choose one of the options.
errors-field-advice-offence-maximum-years = Enter a whole number, such as 5. Leave it empty if the order states none.
errors-field-advice-forum = Enter a state's code of two capital letters, such as DE.

# Values: $field
errors-order-not-accepted = The order cannot be accepted because of the field “{ $field }”.

errors-field-advice-other = Use up to 64 lower-case letters, digits and hyphens, without spaces or accents.

## facts: The facts that a person can state about a request, on a button and in the signing prompt.

facts-confirmed = The authority has confirmed the order by phone
facts-denied = The authority has not confirmed the order
facts-notified = The enforcing authority has been notified
facts-cleared = The enforcing authority does not object
facts-objected = The enforcing authority objects
facts-validated = Another authority has validated the order
facts-validated-on-paper = I have read the validation on paper, and its authority has confirmed it to me by phone
facts-annulled = A court has annulled the order
facts-notice-settled = The person has been told, or may be told
facts-transcribed = What was entered says what the original says
facts-compared = I have compared the targets and the period with the original, and they match
facts-withdrawn = The authority has withdrawn the order
facts-reinstated = The order has not ended after all

## forms: The texts that several of the office's pages share.

forms-problem = There is a problem
forms-back = Back
forms-continue = Continue
forms-jurisdiction = Jurisdiction
forms-no-passkey = You have no passkey for signing. Ask your operator for an invitation.

## found: The result of a search.

# Says who else used an address that the order names with a port or a time.
# Values: $all (number), $other (number)
found-other-users = This counts only the best matches for the port and the time. Accounts that used the address: { $all }. Of these, with other ports: { $other }.

# Says what to do if no number or address is attributed and the clerk has chosen nobody.
found-choose = Nothing was entered. The result is “Not attributed”, and the answer is on the order's case page. To ask for an account's data all the same, go back to the order and choose it.
found-nobody-selected = Nothing was entered here. You selected no account, and no number or address for which somebody was found here.

# Says what follows if the clerk chooses nobody.
# Values: $subject
found-not-attributed = { $subject } is not attributed: unless you choose an account, nobody's data open for it.

# Says that the request leaves a number or an address out.
# Values: $subject
found-left-out = The request leaves out { $subject }, because you chose no account. Its result is “Not attributed”.

# Explains the choice of accounts that fit only by doubtful records.
# Values: $subject
found-rivals = These accounts fit { $subject } only by records that were stored after the order, or that may be forged. They are left out unless you choose them.
found-new-search = The order has been changed, and needs a new search. Open it again.

# Values: $subject, $place
found-outranked = { $subject }: the accounts found in { $place } are left out, because another jurisdiction has a better match.

# Values: $place
found-pending = The search in { $place } may have a better match. Once it is approved, run it on the case's page. If it cannot be finished, withdraw it.

# Values: $place
found-failed = The search in { $place } was refused, not entered or not completed. An account there may fit better, and the reviewers and the letter are told.

# Values: $address
found-needs-time = { $address } has neither a time nor a period. Add the date and the time to its line, or give the order's period. Times that are more than an hour apart also need a period.

## holds: The texts for the pages about holds.

holds-holds = Holds
holds-hold = Hold
holds-intro = A hold protects records from deletion. It discloses nothing.
holds-none = There are no matching holds.
holds-more = Only the newest holds are shown. Search to find older ones.
holds-search-label = Reference or authority
holds-search = Search
holds-state = State
holds-asked-by = Requested by
holds-basis = Legal basis and reference
holds-ends = Ends
holds-officer = Signed by the officer
holds-unsigned = No officer has signed this request with a key. A clerk typed it in from the authority's letter.
holds-moderation = Moderation case
holds-entered-by = Entered by
holds-received = Received
holds-account-count = Number of accounts
holds-extensions = Extensions used
holds-persons = Reviewers needed to start it
holds-decisions = Signed decisions
holds-decision = Decision
holds-reviewer = Reviewer
holds-your-decision = Your decision
holds-no-decision = There is nothing for you to sign now.
holds-agree = Agree to the hold
holds-refuse = Refuse the hold
holds-extend = Extend the hold
holds-release = Release the hold
holds-agree-effect = Once enough reviewers have agreed, the records stay protected from deletion until the time below. Nobody can read them because of this.
holds-refuse-effect = A refused hold no longer keeps the records. They are deleted if their user has asked for that, or when their retention ends.
holds-extend-effect = Extend a hold only if the authority has asked for it. Once enough reviewers have signed, the hold lasts until the time below.
holds-release-effect = Once both committees have signed, records that only this hold has kept are deleted. This cannot be undone.
holds-decided = Your decision is recorded
holds-decided-hint = The state below shows whether other reviewers still have to sign.
holds-to-decide = Decide on a hold
holds-to-join = Another reviewer has signed to extend or release a hold
holds-unagreed = Remind the reviewers: the hold still needs their decision
holds-ending = A hold ends soon
holds-ending-hint = This hold ends soon. If the authority still needs the records, it must send a production order or ask for an extension. Reviewers sign an extension on their own page for this hold.
holds-by-reviewers = Only reviewers can extend or release a hold. Tell them if the authority asks for either.
holds-production = Production order
holds-production-files = The production order, with everything that came with it
holds-production-hint = When you enter the order, it is linked to this hold.
holds-see-request = See the linked request
holds-see-hold = See the hold
holds-see-holds = See all holds
holds-entered-order = Or link a request that is already entered
holds-entered-order-hint = These requests are about the same accounts.
holds-choose-request = Choose a request
holds-link = Link the request
holds-linked = The request is linked to the hold
holds-not-linked = The request could not be linked to the hold. Check that both name the same accounts, and link it on the hold's page.
holds-cancel = Cancel the hold
holds-cancel-hint = Cancel a hold that was entered by mistake, or that the authority has withdrawn.
holds-cancelled = The hold is cancelled
holds-for-authority = Enter an authority's request
holds-for-moderation = Preserve records for a moderation case
holds-accounts = Account IDs
holds-accounts-hint = One on each line. Do not enter phone numbers or IP addresses.
holds-accounts-error = Enter from 1 to 256 account IDs
holds-case-hint = The reference of your own case. Do not include personal data.
holds-case-error = Enter the reference of the moderation case
holds-own-basis = Basis
holds-own-basis-hint = For example, terms of service, section 4.
holds-basis-error = Enter the basis of the hold
holds-waiting = Waiting for reviewers
holds-waiting-means = The records are kept until the reviewers decide. No letter confirms the hold before then.
holds-active = Active
holds-extended = Extended
holds-active-means = The records are protected from deletion.
holds-with-order = Production order entered
holds-released = Released
holds-refused = Refused
holds-no-records = No records
holds-withdrawn = Cancelled
holds-expired = Expired
holds-ended-means = This hold protects no records.
holds-for-reviewers = Reviewers

## judgement: A reviewer's three judgements. The English questions are signed.

judgement-order = The order
judgement-person = The person's rights
judgement-request = This request
judgement-genuine = Is the order genuine and lawful?
judgement-rights = Does the order respect the person's rights?
judgement-matches = Does this request match the original, and take no more than is needed?
judgement-stands = Does this request match the original and take no more than is needed, and does your earlier judgement of the order stand?
judgement-compare = Compare each account, number and address with the original, character by character. Then compare the period.
judgement-finding = Finding
judgement-finding-sender = The e-mail's sender is not verified as this authority.
judgement-finding-unread = An unread message may correct or withdraw the order.
judgement-finding-owner = An account with one of these ids was deleted, so the records may be another person's.
judgement-finding-number = An account may have given up or replaced its phone number.
judgement-finding-unknown = A look-up was not possible, so some facts on this page are unknown.
judgement-finding-rule = A rule has not passed.
judgement-single-panel = This case was referred to the rights panel, so each criterion needs its own answer.
judgement-single-emergency = This is an emergency. Forgers rely on haste, so each criterion needs its own answer.
judgement-has-quorum = Your committee already has enough approvals. You can still decide, but you do not have to.
judgement-earlier = You have already judged this order, and it has not changed. You approved:
judgement-judged = already judged
judgement-new-people = A search has found the people in this request, so judge their rights too.
judgement-authority-cases = All cases of this authority
judgement-statements = Signed statements
judgement-state = Issuing state
judgement-clerk = The clerk's findings
judgement-dual = The conduct is also an offence where the records are and where we are.
judgement-no-conflict = No other state's law forbids the disclosure.
judgement-unprotected = No special protection of the person is known.
judgement-kinds = The order asks for
judgement-other-targets = In the order, but not in this request
judgement-refuse = Refuse this request
judgement-sign = Approve and sign

# Values: $finding
judgement-despite = { $finding } Can the request go ahead despite this?

## layout: The texts of the layout around every page, and of the error page.

layout-skip = Skip to main content
layout-signed-in = Signed in as
layout-sign-out = Sign out
layout-languages = Language
layout-send-again = Send it again
layout-home = Back to the home page

# The line on printouts, from the user's name and the time.
# Values: $person, $at
layout-printed = Printed for { $person }, as of { $at }.

## limits: The limit that a rule found exceeded.

# Values: $from, $until
limits-validity = The order is valid from { $from } to { $until }.

# Values: $length, $limit
limits-period-length = It covers { $length }, and under our own policy the limit is { $limit }.

# Values: $count, $limit
limits-accounts = It concerns { $count } accounts, and under our own policy the limit is { $limit }.

# Values: $cap, $limit
limits-cap-too-high = The request allows { $cap } records, and the policy allows 1 to { $limit }.

# Values: $selected, $cap
limits-selection = { $selected } records were found, and the request's limit is { $cap }.

# Values: $years
limits-threshold = The maximum sentence in years must be at least { $years }.

# Values: $days
limits-secrecy = Under our own policy, the limit is { $days } days.

# Values: $arrival, $end
limits-wait = The stated arrival is { $arrival }, so the wait ends on { $end }.

# Values: $hours
limits-validation = The time limit is { $hours } hours from receipt.

limits-minutes = minutes
limits-hours = hours
limits-days = days
limits-decimal-separator = .

## advice: What a clerk can do about a field that a rule refuses.

advice-compare = Compare this with the original. If they agree, ask the authority for a corrected order.
advice-ask = If the original does not say, ask the authority. Do not guess.
advice-final = Check this against the original. If it is right, the authority gets a refusal once the order is entered.
advice-no-victim-exception = For this kind of order, the policy makes no exception for an emergency about a victim, such as a missing person. Its rules about an offence and a breach of the terms of service apply. Invent neither. If the order cannot meet them, call the authority now.
advice-no-victim-exception-abroad = Another jurisdiction that this order concerns makes no exception for an emergency about a victim. There, the rules about an offence and a breach of the terms of service apply. Invent neither. If the order cannot meet them, call the authority now.
advice-authority = Check that it is the right one. If so, ask the rights panel whether the register and the policy should admit it.
advice-issuer = An authority with more powers, such as a court, must issue or validate this order. Ask for that, unless the original shows it already.
advice-assistance = The authority must use mutual legal assistance. The refusal tells it so.
advice-instrument = These records need another kind of order. Ask the authority for one, or enter only the records that this kind allows.
advice-less = Open “Ask for less than the order does” when you enter it, or ask the authority to narrow it.
advice-period = Ask the authority to name a period.
advice-time = Check the date and the time zone. If they are right, ask the authority for a corrected order.
advice-law = Check this choice and the kind of order. If both are right, ask the authority which law allows this order.
advice-future = If the order says “to date”, choose that and leave the end empty. Otherwise check the time zone, or enter only the time that has passed.
advice-account = Ask the authority to name the account.

## question: A letter with questions about an order that has not been entered.

question-title = Ask the authority
question-intro = Remove any question that the original answers. The order stays on your list, and its deadline runs. A question does not preserve any records.
question-reference = What is your file number?
question-offence = Which offence are you investigating, and what conduct is alleged?
question-period = We can select the records of a period, or the last IP address of an account. Which period does your order concern, or is the last address enough?
question-date = A date beside an IP address can be read with the day first or with the month first. Which date do you mean? Please write the month in words.
question-earlier-numbers = An order without a period gets only the current phone number, and a closed or banned account has none. Do you also need earlier numbers, and for which period?

## mailed_file: The texts for files that arrive by e-mail.

mailed_file-encrypted = This file is encrypted. Open it with the mail program that has the key, and save what it contains.
mailed_file-struck-out = STRUCK OUT:{" "}
mailed_file-hidden = HIDDEN:{" "}
mailed_file-lost-format = This text may lack strokes or the numbers of a list. Download the e-mail, and read it in a mail program.
mailed_file-not-opened = This file could not be opened, so any files within it are not shown. Load the page again, or download the file to read it.
mailed_file-page = Fax page
mailed_file-damaged-page = This page is damaged, so parts of it are missing or wrong. Ask the sender for a new copy if they matter.
mailed_file-unreadable-page = This page cannot be shown. Download the file to read it, and check that no later pages are missing.

## moments: Dates, and the time that is left until a deadline.

# Values: $count (number)
moments-minutes = { $count ->
    [one] { $count } minute
   *[other] { $count } minutes
}

# Values: $count (number)
moments-hours = { $count ->
    [one] { $count } hour
   *[other] { $count } hours
}

# Values: $count (number)
moments-days = { $count ->
    [one] { $count } day
   *[other] { $count } days
}

# Values: $length
moments-due-in = in { $length }

# Values: $length
moments-overdue-by = overdue by { $length }

moments-month-jan = Jan
moments-month-feb = Feb
moments-month-mar = Mar
moments-month-apr = Apr
moments-month-may = May
moments-month-jun = Jun
moments-month-jul = Jul
moments-month-aug = Aug
moments-month-sep = Sep
moments-month-oct = Oct
moments-month-nov = Nov
moments-month-dec = Dec

## offences: The names of offences. English pages show the code from the order instead.

offences-apostasy = apostasy
offences-attack-on-information-systems = attack-on-information-systems
offences-child-sexual-abuse = child-sexual-abuse
offences-criticism-of-the-government = criticism-of-the-government
offences-defamation = defamation
offences-defamation-of-the-state = defamation-of-the-state
offences-fraud = fraud
offences-fraud-of-non-cash-payment = fraud-of-non-cash-payment
offences-incitement = incitement
offences-insult = insult
offences-insulting-the-state = insulting-the-state
offences-malicious-communication = malicious-communication
offences-other = other
offences-press-offence = press-offence
offences-rumours = rumours
offences-seditious-speech = seditious-speech
offences-terrorist-offence = terrorist-offence
offences-unlicensed-assembly = unlicensed-assembly

## order_case: The texts for the page that shows all requests of an order.

order_case-title = Open the case
order_case-ready-title = Ready to answer
order_case-unmentioned = The authority hears of this part only once the lead is cleared
order_case-ready-meaning = Every target has its result. One letter answers the whole order.
order_case-open-title = In progress
order_case-open-meaning = Some parts are not finished. You can send the others as a partial answer.
order_case-only-a-part = Each ZIP file covers only one part of the order. The answer above covers all of it.
order_case-parts = Parts
order_case-part = Part

# Values: $jurisdiction
order_case-search-in = Search in { $jurisdiction }

# Values: $jurisdiction
order_case-records-in = Records in { $jurisdiction }

order_case-targets = What the letter will say
order_case-target = Target
order_case-opened = Result of the opened records
order_case-not-entered = No request covers some of the targets. Enter the order for them, or the letter says that they were not searched.
order_case-download = Download the answer
order_case-download-partial = Download a partial answer
order_case-annex-iii = If part of a European order is refused, the authority also needs the form of Annex III. An e-mailed answer includes it. Otherwise, choose that part and write the form there.

## overview: The texts of the overview of unanswered orders.

overview-title = Overview
overview-intro = These orders have not been answered. Each counts under its legal deadline or, if an e-mail must be read first, under the time for reading it. Choose a number to see its cases.
overview-by-step = By next step
overview-by-clerk = By clerk
overview-overdue = Overdue
overview-within-a-day = Due within a day
overview-later = Later
overview-total = Total
overview-all = All unanswered orders
overview-unsorted = Unsorted e-mails from unknown senders
overview-at-the-vaults = Waiting at the vaults
overview-unknown-clerk = Not known at the moment
overview-chosen = Selected cases
overview-none = No case is left here.
overview-more = The vaults have more requests than the desk reads at once. Some next steps are therefore uncertain, and orders that were entered elsewhere may be missing.

# Values: $jurisdictions
overview-missing = No answer from { $jurisdictions } at the moment. The next steps of cases there are uncertain, and orders that were entered elsewhere may be missing.

## page_errors: The texts of the error pages, which explain each error and how to recover from it.

page_errors-refused = That did not work
page_errors-away-title = No answer at the moment
page_errors-away-advice = Your organisation's server is not answering. Nothing was decided. Try again in a minute.
page_errors-expired-title = This page has expired
page_errors-expired-advice = It was open for more than ten minutes, or has been used already. Nothing was done. Start again.
page_errors-ended-title = This page has expired
page_errors-ended-advice = It was not used for half an hour. Nothing was done. Close this tab, and start again with the Bailiwick icon or “bailiwick review look”.
page_errors-not-verified-title = Your key did not check who you are
page_errors-not-verified-advice = Nothing was done. Set a PIN or a fingerprint for the key, and sign again.
page_errors-not-verified-signature-does-title = The signature does not count
page_errors-not-verified-signature-does-advice = Nothing was done. Start again on this console's own page. If it happens again, call us.
page_errors-unknown-passkey-title = Unknown passkey
page_errors-unknown-passkey-advice = This passkey is not enrolled for this purpose. If you have two, use the other one.
page_errors-not-found-title = Page not found
page_errors-not-found-advice = The address may be wrong, or the case does not concern your organisation.
page_errors-malformed-title = This form cannot be read
page_errors-malformed-advice = Nothing was done. Reload the page, and try again.
page_errors-no-validator-title = This is not an authority's id
page_errors-no-validator-advice = Nothing was done. Look the validating authority up in the register, and type its id.
page_errors-no-validation-title = No validation in this file
page_errors-no-validation-advice = Nothing was done. Ask the validating authority for the file that it has signed.
page_errors-too-large-title = These files are too large
page_errors-too-large-advice = Together they may have up to 32 MB. Nothing was kept. Drop the order alone, or ask the authority for a smaller scan.
page_errors-too-many-files-title = There are too many files
page_errors-too-many-files-advice = An order may have up to 64 files. Nothing was kept. Combine the pages of a scan into one PDF, and drop the files again.
page_errors-foreign-title = This came from another page
page_errors-foreign-advice = Nothing was done. Open the console at its own address. If you did not expect this, call us.
page_errors-other-name-title = Another address
page_errors-other-name-advice = This console answers only at its own address:
page_errors-not-allowed-title = You do not have access
page_errors-not-allowed-advice = You are signed in, but your organisation has not given you the role that this page needs. If you are new, ask for your entry in the trust file.
page_errors-unconfirmed-title = It is signed, but not confirmed
page_errors-unconfirmed-advice = Your organisation's server has not answered. Send the same signature again: it counts once. Do not sign a second time.

## passkey: The messages that the page's script shows about passkeys, mostly for errors in the
## browser.

passkey-cancelled = Nothing was done: you cancelled, or it took too long. Try again.
passkey-address = Passkeys do not work at this address. Open the console at its usual one.
passkey-unable = This browser does not support passkeys. Use an up-to-date one.
passkey-failed = That did not work. Try again, or call us.
passkey-script = Scripts are turned off in your browser. Passkeys need them.
passkey-development = Sign with the development passkey

## queue: The texts of the reviewer's queue.

queue-title = Cases for you to decide
queue-title-all = All open cases
queue-next = Next
queue-open = Open the case
queue-emergency = Emergency
queue-mine = To decide
queue-all = Open cases
queue-due = Due
queue-case = Authority and case
queue-wanted = Data requested
queue-more = More cases
queue-none = No cases are open.
queue-none-own = Nothing is waiting for you.

# The banner that says that the listed jurisdictions do not answer.
# Values: $jurisdictions
queue-missing = No answer from { $jurisdictions } at the moment: cases there are missing from this list.

# The number of open cases, and how many of them are overdue.
# Values: $open (number), $overdue (number)
queue-counts = { $overdue ->
    [0] { $open ->
        [one] { $open } case is open.
       *[other] { $open } cases are open.
    }
   *[other] { $open ->
        [one] { $open } case is open, { $overdue } overdue.
       *[other] { $open } cases are open, { $overdue } overdue.
    }
}

# Values: $count (number)
queue-records = { $count ->
    [one] { $count } record
   *[other] { $count } records
}

## reasons: The explanations of why a rule does not pass.

reasons-look-alike-authority = The authority has almost the same name as an accepted one, but is a different authority.
reasons-authority-not-listed = The authority is not on the list of accepted authorities.
reasons-other-authority-named = The order names a different authority.
reasons-authority-not-registered = The authority is not in our register.
reasons-other-authority-registered = The entry in the register belongs to a different authority.
reasons-authority-not-confirmed = The authority's entry in this jurisdiction's register has not taken effect.
reasons-authority-inactive = The authority is not yet accepted, or is no longer accepted.
reasons-authority-without-key = The register has no key for this authority.
reasons-order-unsigned = The order is not signed, so it cannot be approved.
reasons-officer-not-registered = The officer who signed is not in our register.
reasons-other-officer-registered = The entry in the register belongs to a different officer.
reasons-officer-of-other-authority = The officer who signed belongs to a different authority.
reasons-officer-inactive = The officer who signed is not yet authorised, or is no longer authorised.
reasons-other-key-signed = The order was not signed with the key of the officer it names.
reasons-emergency-unsigned = An emergency order must be signed by the officer it names, and this one is not.
reasons-seal-not-accepted = The order has only the authority's seal. The policy requires the officer's signature.
reasons-sealed-files-to-compare = The authority's seal covers the attached files. Does the order say the same as they do?
reasons-seal-may-be-revoked = The authority's seal covers the attached files. Does the order say the same as they do? It is not known whether the seal has been revoked.
reasons-call-back-not-accepted = The order was typed in from its original, and the policy does not accept a call-back for it.
reasons-transcription-unsigned = The person who typed the order in has not signed the transcription.
reasons-transcription-to-compare = A clerk typed the order in, and the authority confirmed it in a call-back. Does it say what the original says?
reasons-validator-not-called-back = The validating authority has not confirmed the order in a call-back.
reasons-receipt-unknown = It is not known when the order was received.
reasons-arrival-shortens-wait = The clerk states that the order arrived before it was entered, which shortens the wait for the enforcing authority. Check that date against the original.
reasons-policy-not-in-force-at-receipt = The policy was not yet in force when the order was received.
reasons-instrument-unknown = The policy for the issuing state does not recognise this kind of order.
reasons-instrument-not-for-category = This kind of order cannot be used to ask for this category of data.
reasons-issuer-in-other-role = According to the register, the authority acts in a different capacity.
reasons-authority-not-competent = The authority is not competent for this category of data.
reasons-subject-access-by-authority = Only the provider's own office may pass on a user's request for their own data.
reasons-office-with-other-instrument = The provider's own office may only pass on users' requests for their own data.
reasons-not-a-drill = A drill needs the drill's own authority and kind of order, and may only ask about invented accounts.
reasons-not-a-drill-account = A drill may only ask about an account that it has invented.
reasons-issuer-not-allowed = The issuer of the order may not ask for this category of data.
reasons-validator-missing = No competent authority has validated the order.
reasons-validator-not-allowed = The validating authority may not ask for this category of data itself.
reasons-validator-not-verified = The signature of the validating authority has not been verified.
reasons-documents-missing = No document is attached.
reasons-documents-differ = The attached documents are not those that the order names, or they have been changed.
reasons-signed-outside-certificate = The signer's certificate was not valid at the time of signing.
reasons-signed-before-issue = The order was signed before its date of issue.
reasons-order-not-valid-yet = The order is not valid yet.
reasons-order-expired = The order has expired.
reasons-legal-basis-missing = No legal basis is given.
reasons-other-legal-basis = The order cites a different legal basis from the request.
reasons-legal-basis-unknown = The legal basis cited does not provide for this kind of order.
reasons-reference-missing = No case reference is given.
reasons-other-reference = The order has a different case reference from the request.
reasons-offence-missing = No offence is named.
reasons-conduct-not-described = The alleged conduct is not described.
reasons-earlier-not-looked-up = Nobody has checked for earlier requests.
reasons-answered-before = This authority has made the same request in the same case before. That request is still open, or its records were released.
reasons-order-ended = This order was withdrawn, annulled, objected to or not validated in time. If that was stated by mistake, two people can revoke it. One of them must be a reviewer of the legal-review committee.
reasons-other-order-ended = Since this order was issued, an order in the same case was withdrawn, annulled, objected to or not validated in time. Check that this is another order, or a part that was not objected to, and that it still stands.
reasons-ending-cleared = Since this order was issued, an order in the same case was withdrawn, annulled, objected to or not validated in time. The rights panel has let this one go on. Check that it still stands.
reasons-ended-after-entry = An order in the same case has ended, and the rights panel has not seen that. If this is another order, withdraw this request and enter it again.
reasons-ending-for-reviewers = Since this order was issued, an order in the same case was withdrawn, annulled, objected to or not validated in time. There is no rights panel, so check that this is another order, and that it still stands.
reasons-ended-after-approval = An order in the same case has ended since a reviewer decided. If this is another order, withdraw this request and enter it again.
reasons-asked-elsewhere = Another request concerned the same order or the same person.
reasons-last-address-asked-before = An earlier request also asked for this person's last IP address. Several such orders add up to a history.
reasons-repeated-after-retraction = This repeats an earlier request in the same case. Records have been retracted or restored since then, so its answer may have been wrong.
reasons-no-emergency-for-category = The policy has no emergency procedure for this category of data.
reasons-threat-missing = The order does not say what the danger is.
reasons-emergency-officer-unknown = The officer who claims the emergency is not in the register.
reasons-not-called-back-yet = The authority has not been called back yet.
reasons-not-called-back = The authority was not called back.
reasons-called-back-by-enterer = The authority was called back by the same person who entered the request.
reasons-called-back-elsewhere = The authority was not called back on the number in the register.
reasons-call-back-not-confirmed = The authority did not confirm the order by phone.
reasons-too-many-emergencies = This officer has claimed more emergencies today than the policy allows.
reasons-first-order-is-emergency = No earlier order from this officer is on record, and this one claims an emergency.
reasons-too-many-unsigned-emergencies = This authority has sent more emergencies without an officer's signature today than the policy allows.
reasons-emergency-by-call-back = This emergency has neither an electronic signature nor a seal. Only a call to the authority confirms it.
reasons-no-validation-timer = No deadline is set for validating the order afterwards.
reasons-validation-too-late = The deadline for validation is later than the policy allows.
reasons-validation-missed = The deadline has passed, and no validation of the order is recorded.
reasons-enforcing-not-notified = The enforcing authority has not been notified.
reasons-enforcing-objects = The enforcing authority objects.
reasons-enforcing-may-object = The enforcing authority still has time to object.
reasons-notice-missing = It is not recorded whether the person is to be informed.
reasons-provider-does-not-inform = Under this policy, it is not for the provider to inform the person.
reasons-order-has-gag = The order forbids informing the person.
reasons-other-gag = The recorded ban on informing the person differs from the one in the order.
reasons-gag-too-long = The order forbids informing the person for longer than the policy allows.
reasons-hold-missing = The records are not protected from deletion.
reasons-hold-not-yet = The records are not yet protected from deletion.
reasons-hold-ended = The records are no longer protected from deletion.
reasons-scope-empty = The request does not ask for anything.
reasons-subject-nil = One of the accounts is left blank.
reasons-kinds-missing = The request does not say which kinds of data it asks for.
reasons-asked-twice = The request asks twice for the same data of one account.
reasons-window-reversed = A period ends before it begins.
reasons-window-in-future = The period extends into the future.
reasons-several-kinds-of-identifier = A search for a number or an address must name exactly one kind of data.
reasons-window-too-long = The period is longer than the policy allows.
reasons-identification-over-history = The stated purpose is to identify a person, but the period is long enough to reveal a history of their activity.
reasons-address-not-public = One of the IP addresses is not a public address.
reasons-instant-missing = No exact time is given for an IP address.
reasons-instant-in-future = The time given for an IP address is in the future.
reasons-port-zero = The port number given for an IP address is zero, which is not valid.
reasons-port-missing = Several people share one of the IP addresses, and no port number is given to tell them apart.
reasons-port-may-be-missing = No port number is given for an IP address, and it is not known whether several people share the address.
reasons-subjects-missing = The request names no account.
reasons-too-many-subjects = The request covers more accounts than the policy allows.
reasons-cap-out-of-range = The maximum number of records is zero, or higher than the policy allows.
reasons-more-than-cap = More records were found than the request allows.
reasons-search-not-allowed = The policy does not allow searching for a person by this kind of number or address.
reasons-number-for-account = A phone number is given where an account must be named.
reasons-address-for-account = An IP address is given where an account must be named.
reasons-several-people = A number or an address matches more people than the policy allows.
reasons-kind-not-allowed = The policy does not allow one of the kinds of data requested.
reasons-kind-not-of-instrument = This kind of order does not cover one of the kinds of data requested.
reasons-last-address-not-allowed = The policy allows no order for the last IP address. The order must name a period.
reasons-purpose-not-of-instrument = This kind of order cannot be used for this purpose.
reasons-policy-of-other-state = The policy belongs to a state that neither issued the order nor keeps the records.
reasons-forum-never-answered = We never answer orders from this state.
reasons-forum-does-not-reach = The issuing state may not ask directly for records that are kept here.
reasons-instrument-needs-assistance = This kind of order must go through mutual legal assistance.
reasons-instrument-does-not-reach = This kind of order cannot be used to ask directly for records that are kept here.
reasons-decided-by-stranger = A decision was signed with a key that belongs to none of the reviewers for that seat.
reasons-decided-by-enterer = The person who entered the request has also decided on it.
reasons-person-decided-twice = One person has decided twice.
reasons-slot-decided-twice = Two decisions were made for the same seat.
reasons-quorum-missing = At least one committee does not have enough approvals.
reasons-other-policies = The request is based on a different version of the policies from ours.
reasons-policy-not-in-force = The policy is not yet in force.
reasons-other-leaf = The log entry belongs to a different request, or is not confirmed yet.
reasons-not-logged = It has not been verified that the request is in the log.
reasons-other-recipient-key = The recipient's key is not the one that we have on record.
reasons-other-recipient-certificate = The recipient's certificate is not the one that we have on record.
reasons-recipient-not-for-authority = The recipient may not receive records for this authority.
reasons-recipient-not-for-searches = The recipient may not receive search results. To allow it, add “searches = true” to its entry in every member's trust file.
reasons-offence-too-minor = The offence is not serious enough for this category of data.
reasons-sentence-not-stated = The order does not state the maximum sentence, which this category of data requires.
reasons-dual-criminality-not-looked-up = Nobody has checked whether the conduct is also an offence here.
reasons-no-offence-here = The conduct is not an offence where the records are kept, or where the provider is established.
reasons-offence-never-answered = Nothing is disclosed for this kind of offence.
reasons-speech-offence = The offence concerns speech or is political.
reasons-panel-decides-case-type = The rights panel decides cases of this kind.
reasons-panel-decides-forum = The rights panel decides all cases from this state.
reasons-panel-elsewhere = Another jurisdiction that accepts this order would send it to the rights panel. This says nothing about where records are kept.
reasons-no-terms-violation = The conduct does not breach the terms of service.
reasons-subject-convicted = The person has already been convicted. Is the order meant to enforce the sentence?
reasons-subject-is-victim = The person is the victim in an emergency.
reasons-victim-for-panel = This emergency about a victim names no conduct that is an offence here, or none that breaches the terms of service. The rights panel decides whether it goes on.
reasons-victim-cleared = The rights panel has let this emergency go on, although it names no conduct that is an offence here, or none that breaches the terms of service. Everybody whom it names must be a victim in danger.
reasons-subject-not-suspect = The person is not a suspect.
reasons-subject-role-missing = The order does not say what role the person has in the case.
reasons-conflict-not-looked-up = Nobody has checked whether another state's law forbids the disclosure.
reasons-conflict-of-law = Another state's law forbids the disclosure.
reasons-conflict-possible = Another state's law may forbid the disclosure.
reasons-protection-not-looked-up = Nobody has checked whether the person is specially protected.
reasons-subject-may-be-protected = The person may be specially protected.
reasons-panel-refused-before = The rights panel refused an earlier request about the same person, number or address.
reasons-cleared-after-refusal = The rights panel refused an earlier request about the same person, number or address, but has let this one go on.
reasons-policy-without-instruments = The policy lists no kinds of orders, so this rule cannot be checked.
reasons-order-unknown = We have not been given the order.

## register: The texts for the pages about the register of authorities.

register-authorities = Authorities
register-authority = Authority
register-intro = One member of the rights panel proposes a new or changed authority, and another confirms it.
register-none = This jurisdiction's register has no authorities.
register-add = Add an authority
register-change = Change this authority
register-a-change = Change to the register
register-changes = Changes that are not in effect yet
register-unconfirmed = Waiting for a second person
register-confirmed = Confirmed
register-lapses = Lapses unless confirmed by
register-takes-effect = Takes effect
register-since = In effect since
register-proposed-by = Proposed by
register-confirmed-by = Confirmed by
register-name = Short name
register-name-hint = Lower-case letters, digits and hyphens, such as amtsgericht-berlin. It cannot be changed later.
register-name-error = Enter a short name with only lower-case letters, digits and hyphens
register-name-taken = This short name is already in use
register-forum = Country
register-forum-hint = Its two-letter code, such as DE.
register-forum-error = Enter a country's two-letter code
register-kind = Type of authority
register-kind-error = Choose the type of authority
register-competences = Data that it may order
register-subscriber = Subscriber data
register-identification = Data that identifies a user
register-traffic = Traffic data
register-nothing = None
register-status = Status
register-status-error = Choose a status
register-pending = Not yet active
register-active = Active
register-suspended = Suspended
register-revoked = Revoked
register-contact = Contact for call-backs
register-contact-hint = A phone number from an official directory or a meeting in person. Never take it from an order.
register-contact-error = Enter a contact of at most 250 characters
register-keys = Signing keys
register-seals = Fingerprints of electronic seals
register-hex-hint = Optional. One on each line, with 64 characters from 0 to 9 and a to f.
register-keys-error = Enter at most 16 keys of 64 characters each
register-seals-error = Enter at most 16 fingerprints of 64 characters each
register-officers = Officers
register-officer-status = Status of an officer
register-officer-name = New officer's short name
register-officer-hint = Optional. Add an officer only if they sign orders with their own key.
register-officer-key = New officer's key
register-officer-key-error = Enter the officer's key, which has 64 characters
register-officer-until = Date on which that key expires
register-officer-until-error = Enter an expiry date in the future
register-call = Notes of the call to the authority
register-call-hint = Call the contact above yourself. Write down who answered and what they confirmed. You need no call to suspend or restrict an authority.
register-call-error = Call the authority, and enter your notes in at most 250 characters
register-unchanged = Change at least one detail
register-propose = Propose this entry
register-propose-effect = Check every detail. Nothing changes until another member of the rights panel confirms it.
register-proposed = Your proposal is recorded
register-proposed-hint = It is now on the To do list of the panel's other members.
register-own-proposal = You proposed this change, so another person must confirm it.
register-confirm = Confirm this change
register-to-confirm = Confirm a change to the register
register-confirm-effect = Check the contact and the keys against a source of your own. Whoever controls them can send orders in this authority's name.
register-is-confirmed = The change is confirmed
register-proposed-entry = Proposed entry
register-files = What the approvers need
register-files-hint = Once this entry is in effect, an approver refuses the authority's orders until its own register has exactly the same entry. This page can neither see nor change those registers, so that the provider alone cannot add an authority.
register-step-1-who = You
register-step-1-what = Download the entry, and send it to the administrators of both organisations that run approvers.
register-step-2-who = Each administrator
register-step-2-what = Check the entry with the authority, and put it into the register of the organisation's approvers and desks. The file says how.
register-step-3-who = Two operators
register-step-3-what = If the jurisdiction's policy neither lists the authority nor admits its state and kind, change the policy. Both administrators must then install it.
register-download = Download the entry
register-display-name = Name in letters and on pages
register-encryption = Encryption of answers
register-encryption-hint = Ask the authority which program it uses. Your choice applies once the desk and the recipient have the downloaded entry.
register-oaep = OAEP, for OpenSSL
register-pkcs1 = PKCS #1 v1.5, also for Kleopatra and Thunderbird
register-replaced = Current values that it replaces
register-from = List from this id on
register-from-hint = Type an authority's id, or its first letters.
register-more = More authorities

## remarks: Remarks on an authority's file, and the names of its identifiers and kinds of data.

remarks-asks-for-content = the order asks for content, which is not kept: tell the authority
remarks-notification-unclear = the order contradicts itself about whether the enforcing authority was notified: ask before anything is sent
remarks-no-judge = the order asks for traffic or content data, but no judge or court has issued or validated it
remarks-no-offence = the order asks for traffic or content data, but no offence is ticked
remarks-issued-before-validation = the order was issued in an emergency, before anybody validated it
remarks-approved-before-validation = it was issued in an emergency, before anybody validated it
remarks-no-threat = this is an emergency, but the order does not say what is threatened: ask the authority at once
remarks-no-certificate = the answer must be encrypted, but the file has no X.509 certificate: ask the authority for one
remarks-encrypted-answer = the answer will be encrypted to the certificate in this file, if the file is entered with the order
remarks-test = it is marked as a test

# Values: $kind
remarks-unknown-object = unknown object: { $kind }

remarks-other-message = it belongs to an object of another message: find that one first
remarks-unidentified-authorisation = the message's authorisation has no identifier: ask whether this task belongs to it

# Values: $object, $message
remarks-other-state = it names { $object }, but the message names { $message }: ask which state issued it

# Values: $note
remarks-note = the authority adds: { $note }

# Values: $at
remarks-deadline = the authority sets a deadline: { $at }

remarks-checksum-differs = if the checksum is a SHA-256, the checksum does not match: the contents were changed on the way

# Values: $status
remarks-status = it is { $status }, so the order may not be in force

remarks-several-identifiers = there are several identifiers in one task: they may all mean the same person

# Values: $kind
remarks-account-type = an account of the type { $kind } is meant: one of another type may have the same identifier, and be somebody else's

# Values: $field, $value
remarks-not-understood = not understood: { $field } = { $value }

# Values: $count (number)
remarks-several-parts = the file has { $count } parts, and each is an order of its own. This page shows the first; “bailiwick order convert --part 2” makes the next

## remarks, data: The name of a category of data.

remarks-data-subscriber = Subscriber data
remarks-data-identification = Data that identify a user
remarks-data-traffic = Traffic data
remarks-data-content = Content data
remarks-data-other = Other data

## remarks, identifier: Describes an identifier.

remarks-identifier-account = Account
remarks-identifier-phone = Phone number
remarks-identifier-address-port = port
remarks-identifier-address-ip-address = IP address

## report: The texts for the pages of the quarterly transparency report and the yearly sheet.

report-report = Report
report-title = Transparency report
report-intro = The report is built from the audit logs, so anyone can verify its figures.
report-quarter = Quarter
report-quarter-error = Choose a quarter
report-build = Build the report
report-no-counts = The audit logs have no figures for this quarter yet.
report-unfinished = This quarter is not over, so the figures will still change. Do not publish them yet.
report-has-tags = The evidence in this download identifies users by tags. Publish the report without the folder “openings”, and give that folder only to auditors.
report-covers = Jurisdictions in the report
report-left-out = Left out, because they have no figures or you do not work there
report-country = Requesting country
report-fulfilled = Requests fulfilled
report-users = Users affected
report-no-rows = No request was fulfilled in this quarter.
report-download = Download the report
report-download-hint = The ZIP file has the web page to publish, the tables, and the evidence.
report-not-counted = Not counted yet
report-yearly = Yearly sheet for the Digital Services Act
report-yearly-intro = This is sheet 3 of the Commission's template, with the member states' orders to provide information. Its figures come from the desk, so readers cannot verify them with the audit logs.
report-year = Year
report-year-error = Choose a year
report-service = Name of your service
report-service-error = Enter the name of your service, in at most 200 characters
report-year-unfinished = This year is not over, so the figures will still change. Do not publish them yet.
report-orders = Orders of member states
report-without-case-type = Of these, counted as “not specified” because the desk does not know the type of case
report-waiting = Arrivals that are not counted until you enter them
report-complete-since = Orders may be missing if they arrived before
report-small-numbers = The sheet shows exact numbers, even where a policy hides them in the quarterly report. A row with few orders can reveal a secret case, so have your lawyer read the sheet before you publish it.
report-download-sheet = Download the sheet

## retractions: The pages about retractions of wrong records.

retractions-retractions = Retractions of wrong records
retractions-retraction = Retraction of wrong records
retractions-intro = A retraction takes wrong records out of all answers. A clerk enters it on the command line, and a reviewer of each committee must agree.
retractions-waiting = Waiting for reviewers
retractions-waiting-means = The records still appear in answers. The retraction lapses seven days after its entry.
retractions-in-effect = In effect
retractions-in-effect-means = Answers leave the records out. A reviewer of each committee can undo that. After seven days, the deletion of the records begins.
retractions-final = In effect for over seven days
retractions-final-means = The records are deleted as soon as no hold, request or law keeps them. A reviewer of each committee can still undo the retraction, but deleted records stay gone.
retractions-ended = Without effect
retractions-ended-means = The retraction was refused or undone, or has lapsed. Its records count.
retractions-agree = Agree to the retraction
retractions-agree-effect = Once a reviewer of each committee has agreed, answers leave these records out. They are deleted after seven days. Check that the number of records fits the reason.
retractions-refuse = Refuse the retraction
retractions-refuse-effect = The retraction never takes effect. Your signature alone decides that.
retractions-undo = Undo the retraction
retractions-undo-effect = If a reviewer of each committee signs within seven days, the records that are still stored appear in answers again. After the retraction's seventh day some may be gone, and every answer for these kinds and dates then has a reservation.
retractions-reason = Why the records are wrong
retractions-records = Number of records
retractions-endings = Number of reports that a phone number has ended

# Values: $number
retractions-at-most = at most { $number }

retractions-not-known = not known
retractions-by-hold = Some of these records are under a hold. While the retraction is in effect, no authority gets them. Do not tell the clerk or anybody else.
retractions-by-request = An open request asks for some of these records. If the retraction takes effect or is undone, its answer is withheld, and the order must be entered again.
retractions-unprotected = No hold and no open request covers any of these records.
retractions-unchecked = The vaults could not check all holds and open requests, so one may cover some of these records. Reload the page, or ask an operator whether all vaults are running and upgraded.
retractions-to-notice-waiting = A retraction waits for other reviewers
retractions-to-notice = A retraction is in effect: check it before its records are deleted

# Values: $jurisdiction, $time
retractions-complete-from = In { $jurisdiction }, the list of answers that may be wrong is complete only from { $time } on. Earlier requests have been deleted, or were lost in a restore. Look for earlier answers in your own files.

retractions-accounts = Pseudonyms of accounts
retractions-all-accounts = All accounts
retractions-stored-from = Stored from
retractions-stored-until = Stored until
retractions-dated-from = Dated from
retractions-dated-before = Dated before
retractions-agreed-by = Agreed by
retractions-opposed-by = Refused or undone by
retractions-to-decide = Decide on the retraction
retractions-to-correct = Tell the authority that an answer may be wrong
retractions-correction-hint = Send this letter to the authority's registered contact. Add nothing about the records: only a new order can disclose that.
retractions-mark-sent = The letter has been sent

## rules: The plain-language descriptions of the policy rules and of their outcomes.

rules-demand-r01 = We know the authority, and it may send us orders.
rules-demand-r02 = The order really comes from this authority.
rules-demand-r03 = The policy was in force when the request was entered.
rules-demand-r04 = This kind of order can ask for these data.
rules-demand-r05 = Whoever issued the order may ask for these data.
rules-demand-r06 = If the issuer may not issue the order alone, a competent authority has validated it. The policy may let an emergency order be validated later.
rules-demand-r07 = The order is attached, unchanged and in force, and was signed with a certificate that was valid at the time.
rules-demand-r08 = The order cites a legal basis that provides for this kind of order.
rules-demand-r09 = The order names its case and the offence, and describes the conduct.
rules-demand-r10 = The offence is serious enough for these data, or is on the list of offences for which that is not required.
rules-demand-r11 = Where the policy requires it, the conduct is also an offence both where the records are kept and where we are established. Listed offences are exempt.
rules-demand-r12 = The policy does not exclude the offence. The rights panel decides cases about speech or politics, and others that the policy names.
rules-demand-r13 = The person is a suspect, and the conduct breaches our terms of service, each where the policy requires it.
rules-demand-r14 = The accounts are identified correctly, and each only once.
rules-demand-r15 = The period is over and is not too long. An IP address is public and comes with its exact time, and with its port if it is shared.
rules-demand-r16 = The request does not cover too many people or records.
rules-demand-r17 = The policy allows the kinds of records, their purpose, and any search by phone number or IP address.
rules-demand-r18 = This state may ask directly for records that are kept here.
rules-demand-r19 = No other state's law forbids the disclosure.
rules-demand-r20 = The authority has no open or answered request for this. Reviewers judge any other request about the same order or person. An order that was withdrawn, annulled, objected to or not validated in time stays refused. If another order in the case has ended, the rights panel checks that this one still stands.
rules-demand-r21 = In an emergency, a life is in danger, a second person has called the authority back, and the officer is within the daily limit. The rights panel decides if it is the officer's first order, or has neither a signature nor a seal.
rules-demand-r22 = An emergency order that has to be validated later has a deadline for that, which has not passed.
rules-demand-r23 = The enforcing authority was notified and has not objected. Except in an emergency, it has agreed or its time is over.
rules-demand-r24 = It is settled who informs the person, or until when that is forbidden. Such a ban is not longer than the policy allows.
rules-demand-r25 = The person has no special protection, such as journalists or lawyers have. The rights panel has refused no earlier request about the person. Otherwise the rights panel decides.
rules-demand-r26 = Enough reviewers of each committee have approved. No person decides twice, or on a request that they entered.
rules-demand-r27 = The records are protected from deletion.
rules-demand-r28 = The request is based on the version of the policies that we hold ourselves.
rules-demand-r29 = The request is in the log.
rules-demand-r30 = The recipient and its key are on record for this authority, and for searches if the request is one.

## rules, failure: Describes a rule's failure, if the description of its code would be vague or
## untrue.

rules-failure-r01-invalid-issuing-authority = the authority is not registered for such orders
rules-failure-r04-service-not-covered = this kind of order cannot ask for these data
rules-failure-r06-invalid-issuing-authority = no competent authority has validated it
rules-failure-r06-authenticity = its validation could not be verified
rules-failure-r10-offence-not-covered = the offence is not serious enough
rules-failure-r11-offence-not-covered = the conduct is not an offence where the records are kept, or where we are established
rules-failure-r12 = the policy excludes this offence
rules-failure-r13-offence-not-covered = the order shows no breach of our terms of service
rules-failure-r15-overbroad = the period is too long
rules-failure-r17-service-not-covered = the policy does not allow these data or this search
rules-failure-r21-authenticity = the emergency could not be confirmed
rules-failure-r22-invalid-issuing-authority = it was not validated in time
rules-failure-r29-authenticity = its entry in the log could not be verified
rules-failure-r30-authenticity = the chosen recipient may not receive the answer

## rules, outcome: A rule's outcome.

rules-outcome-pass = Met
rules-outcome-not-applicable = Does not apply
rules-outcome-fail = Not met
rules-outcome-needs-human = For you to judge

## rules, disposition: Describes an approver's automatic assessment of a request, with the rule
## behind it and any refusal code.

rules-disposition-review = The committees can decide.
rules-disposition-escalate = The rights panel decides first.
rules-disposition-refuse = The request must be refused.
rules-disposition-deny = The policy is not complete, and permits nothing.

## search: The texts for the page that runs an approved search.

search-run = Run the search
search-run-hint = The search is approved. Run it to see who used the number or address. Then enter the order about that person, which the committees must also approve.
search-show = Show the result
search-show-hint = The search has been run. Open its result to continue.
search-result = Result of the search
search-has-more = The result may be incomplete: more people may have used the number or address. If approvers are still releasing their shares, open the result again later. Otherwise ask the authority for a shorter period.
search-enter = Continue to the order
search-same-findings = This enters the whole order with the findings that were given for the search. To change anything, continue to the order instead.
search-nobody = The search found nobody in this jurisdiction. If the order was also searched elsewhere, check those results before you write to the authority.
search-language-hint = Leave this empty for the authority's own language.

## second_look: The texts of the page on which reviewers check the decisions signed in their name.

second_look-title = Signed in your name
second_look-lead = These are your decisions of the last 30 days, as the log has them. This computer has verified them, and has not asked the page on which you signed. If you did not decide one of them, take it back.
second_look-none = The log has no decision of yours from the last 30 days.
second_look-not-shown = The vaults do not show what it was about. If that surprises you, call whoever runs your organisation's server.
second_look-by-key-file = Signed with your key file, and final
second_look-by-passkey = Signed with your passkey
second_look-confirmed = Signed with your passkey, and confirmed
second_look-confirm = Confirm my approval
second_look-confirm-hint = It then counts at once. Do this only if you decided exactly what is written here.
second_look-sent = Signed and sent. The log shows it in a moment: load this page again.

## service_error, for cause: Why a server refused a call, by the cause of the error.

service_error-account-count = Name 1 to 256 accounts.
service_error-end-before-start = The end is before the start. Check both times.
service_error-unregistered-key = The register does not have the key with which this order was signed. Ask the authority whether it is genuine, and have the register updated if it is.
service_error-unsigned = This order needs its officer's signature. Ask the authority for the signed order.
service_error-beyond-order = A request cannot ask for more than the order does.
service_error-no-end = The period has no end. Ask the authority for one.
service_error-search-too-long = The period is longer than the policy allows for a search by IP address. Enter a shorter one.
service_error-wildcard-or-range = Name each account by itself, without wildcards or ranges.
service_error-not-an-account = A phone number or an IP address is not an account. Name the account.
service_error-invalid-account = An account's name must have 1 to 128 bytes, without invisible characters.
service_error-duplicate-subject = An account is named twice. Remove one of the two.
service_error-missing = This detail is missing. Ask the authority for it.
service_error-code-invalid-file = The file is not a valid order. Send the technical details to the authority, and ask for a corrected file.
service_error-code-invalid-last-address = For the last address, leave the period empty, ask for IP addresses, and name only accounts or phone numbers. Otherwise choose the addresses of a period.
service_error-code-invalid-connections = Name at most 256 uses of addresses. Each port must be from 1 to 65535, and each time must be real.
service_error-code-shorten = This text has more than 1,024 bytes. Shorten it. The reviewers also see the original.
service_error-unreadable-records = Some records cannot be read, so no answer was written. If a reviewer has not approved yet, their approval may let them open. If you open the request again and they still cannot be read, the answer has the other records and says so.
service_error-unusable-certificate = The authority's certificate cannot be used, so nothing was opened. Ask for another one, and add its file.

## service_error, for code: Why a server refused a call, if the error has no specific cause.

service_error-code-mailed-before = This e-mail has been sent before, and was not sent again. The case's page shows it.
service_error-code-other-address = The authority's entry in the register has changed, so nothing was sent. Open the case again.
service_error-code-restored = This case was restored from a backup, so nothing was sent. Check it on its page first.
service_error-code-secret-notice = The order is still secret, so nobody may tell the user. Nothing was changed.
service_error-code-not-due-notice = The case has changed, or its notice has been confirmed already. Open the page again.
service_error-code-vaults-not-told = The desk has recorded the change of secrecy, but could not tell the vaults. It tries again every hour.
service_error-code-unread-reply-notice = An e-mail about this case has not been sorted, and may extend its secrecy. Read it first.
service_error-code-inbox-full = The desk's inbox is full. Enter or close some waiting cases, or ask the desk's operator for more room.
service_error-code-conflict-from = A colleague has taken this case or handed it over in the meantime. Open the case again to see who is in charge.
service_error-code-conflict-received-at = The order has been entered, so its time of arrival can no longer be changed.
service_error-code-future-received-at = The time of arrival is in the future. Go back, and give it in UTC.
service_error-code-length-files = Drop 1 to 64 files, with at most 32 MB in all.
service_error-code-length-q = The search is too long. Use at most 32 words.
service_error-code-length-reason = Enter a reason of 1 to 1,024 bytes.
service_error-code-length = Too many accounts were found for one request. Enter the order several times, each time for some of them.
service_error-code-length-kinds = Choose at least one kind of record.
service_error-code-range-days = A preservation lasts 1 to 366 days.
service_error-code-authenticity-ticket = The signature does not match this order, so the file was changed or is forged. Call the authority at the contact in the register.
service_error-code-overbroad-subjects = The order names too many accounts or numbers for one request. Enter it in parts.
service_error-code-insufficient-information-subjects = More people have used this number or address than the policy allows. Ask the authority whom it means.
service_error-code-service-not-covered-subjects = The policy allows no search by this kind of number or address. Ask the authority for the account.
service_error-code-length-text-empty-too = The text is empty or too long.
service_error-code-request-over-cap = The maximum number of records is too small for the records found, or is not allowed. Change it, or ask for less.
service_error-code-request-lapsed = The order has expired, or is valid for longer than a request can be.
service_error-code-request-recipient = This recipient may not receive the result of this request. Choose another one.
service_error-code-request-policy = The desk does not have the policy that is in force. Tell its operator.
service_error-code-second-minute = This order was already entered for another last address of an account. If nothing has been released for that request, withdraw it and enter the order again. Otherwise the authority must issue a new order for that address. If the case still asks for an entry, leave out the IP addresses or that account. Then send the final answer.
service_error-code-needs-time-of-issue = This order has only a date, so addresses count only up to an earlier entry with the same file number. If it is a new order, ask the authority for its time of issue, and enter it with that time.
service_error-code-later-address = A later address of an account was stored in the meantime. Enter the order again.
service_error-code-request-too-many-open = A limit on the number of such actions has been reached. Finish some open cases, or try again tomorrow.
service_error-code-request-state = The case has moved on, so this is no longer possible. Open its page again.
service_error-code-own-request = You entered this request, so somebody else must do this.
service_error-code-decided = This has already been decided.
service_error-code-decision-same-person = You have already acted in this case, and this step needs a second person.
service_error-code-taken-back = You have taken this decision back. To make it again, you need your key file.
service_error-code-other-key = Your passkey is not accepted for this. Ask the person who keeps the trust file.
service_error-code-decision-signature = The signature is invalid or too old. Sign again.
service_error-code-authenticity-signature = The signature is not from the person that it names. Sign again with your own passkey.
service_error-code-decision-no-order = This request has no signed order. Enter the signed order first.
service_error-code-case-validation = This validation is for another order, or is not from an authority that may validate it. On paper, it needs the contact in the register, and an order without an electronic signature.
service_error-code-case-not-notified = Record first that the enforcing authority has been notified.
service_error-code-case-objection-late = The enforcing authority's time to object has ended.
service_error-code-case-secret = The order may still be secret, so the user must not be told yet.
service_error-code-hold-authority = The authority is not in this jurisdiction's register, or may not ask for a preservation.
service_error-code-hold-other-subjects = The request is not about the accounts that this hold protects.
service_error-code-change-entry = The register cannot take this entry. Check that no other authority or officer has one of its keys or seals.
service_error-code-hold-no-terms = This jurisdiction's policy allows no preservation.
service_error-code-hold-period = The policy does not allow a preservation for this long, or no further extension.
service_error-code-hold-replayed-subjects = The hold that was entered for this before has ended, or covers other accounts. For a moderation case, reword the basis or try again in an hour.
service_error-code-hold-replayed = This has already been entered.
service_error-code-change-expired = The proposal has expired. Make it again.
service_error-code-change-callback = Call the authority back before you confirm this change.
service_error-code-no-letter = There is nothing to write to the authority about this request at the moment.
service_error-code-part-open = Another part of this order is missing, unfinished or refused, so no letter can say “no data” for this part alone. Send the answer to the whole order from the case's page.
service_error-code-lead-open = The order has not been cleared in its lead jurisdiction. Enter it there if that is missing. Until it is cleared, write to the authority only about that part.
service_error-code-no-form = Annex III is only for European orders. Write a letter instead.
service_error-code-frozen = The request has been stopped, or the jurisdiction is frozen. Nothing can be released.
service_error-code-not-opened = This could not be opened. Try again in a minute, and tell the console's operator if it fails again.
service_error-code-not-allowed = You do not have the role that this needs in this jurisdiction.
service_error-code-not-served = Your organisation's server is not set up for this jurisdiction or recipient. Tell its operator.
service_error-code-ambiguous-subjects = A subject written as account(ID) could mean two accounts. In an order, write account(account(ID)) if the whole text is the id. In a hold, give the id alone.
service_error-code-other-jurisdiction = This search result is from another jurisdiction.
service_error-code-outcome-unknown = The vaults did not confirm this. Open the case's page to see whether it was done.
service_error-code-unavailable = The servers are not answering at the moment. Nothing was done. Try again in a minute.
service_error-code-disk = A server cannot read or write its data. Tell the console's operator.
service_error-code-unconfirmed = This server cannot confirm that its list of people is current, so nobody has access. Tell your organisation's administrator.
service_error-code-version = This is not possible until every server has been updated.
service_error-code-malformed = A value is not valid. Go back, and check what you entered.

## sign_in: The texts of the sign-in page.

sign_in-title = Sign in
sign_in-signed-out = You are signed out.
sign_in-not-recorded = Your session has ended. Your decision was not recorded. Sign in within ten minutes, check your answers, and sign again.
sign_in-hint = Use the passkey on this computer, with your fingerprint, your face or a PIN.
sign_in-button = Sign in with your passkey
sign_in-rule = Your security key is for decisions only. If it is asked for here, stop and call us.
sign_in-new = No passkey yet?
sign_in-enrol = Use your invitation

## team: The texts for working as a team: taking a case, handing it over, corrections that were not
## applied, and going on to the next case.

team-not-taken = No clerk has taken this case.
team-taken-by-you = You are in charge of this case.

# Values: $clerk
team-taken-by = { $clerk } is in charge of this case.

team-take = Take this case
team-hand-over = Hand over
team-hand-over-to = Hand this case over to
team-any-answer-clerk = A clerk who may open records
team-correct-time = Correct the time of arrival
team-correct-time-hint = The deadline counts from this time. You cannot change it after the order is entered.
team-save-time = Save the time
team-time-not-saved = The time of arrival that you gave was not saved. It is in the future, or these files were dropped before. The time shown above counts.
team-arrived-before-issue = The order cannot have arrived before it was issued. Check both dates, because the reviewers' deadline counts from the later one.
team-order-changed = Nothing was entered, because the order was changed after you opened its page. Check it again before you go on.
team-differs-from-entered = This order was changed after it was entered, and its request does not have the changes. Enter it again to apply them. That ends its earlier requests.
team-previous-logged = Your decision on the previous case is logged
team-next-is-open = This page shows your next case. You have decided on:
team-next-task = This page shows your next task. You have signed for:

## todo: The texts of the to-do list.

todo-read-message = Read the message
todo-read-mail = Read the e-mail
todo-finish-change = Finish the change
todo-waits-for-many-mails = Waits for many e-mails
todo-check-restored = Check the restored case
todo-mail-failed = Deal with the e-mail that was not sent
todo-search = Case number, authority, reference or clerk
todo-show = Show
todo-show-all = Show all tasks
todo-none-found = No task matches.
todo-all = All tasks
todo-mine = Tasks for me
todo-emergencies = Emergencies
todo-overdue = Overdue
todo-mail = E-mails to read
todo-orders = Orders to enter or check
todo-calls = Authorities to contact
todo-answers = Answers to send
todo-reference = Reference or subject

# Values: $count (number)
todo-waits-for-mail = { $count ->
    [one] Waits for 1 e-mail: read it
   *[other] Waits for { $count } e-mails: read the next
}

todo-mailbox = See unsorted and discarded e-mails

## user_notice: The texts for the page about the notice to a case's users.

user_notice-tell = Tell the user
user_notice-chase = Ask why the notice has not been delivered
user_notice-settle = Settle the notice
user_notice-settle-hint = Once the users have been told, here or in another way, sign the statement about that on the page of each request. This ends the task, and the case's files are then deleted after the usual time.
user_notice-lost = Lost request
user_notice-lost-hint = A request of this case was lost when a backup was restored, so no statement can be signed for it. Once its users have been told, settle the notice here.
user_notice-told = The users have been told.
user_notice-told-error = Confirm that the users have been told.
user_notice-confirmed-by = Confirmed by
user_notice-confirmed-at = Confirmed on
user_notice-waiting = Notices not yet delivered
user_notice-delivered = Notices delivered
user_notice-undeliverable = Notices that could not be delivered
user_notice-skipped = Users whose account is unknown
user_notice-kept-until = Files are kept until
user_notice-stopped = A confirmed notice has been stopped. Your service may already have fetched it, so ask its operators at once not to deliver it.
user_notice-message = What the user will read
user_notice-message-hint = Your service gets this text in English, French and German, and chooses the user's language. Each user's text names only the kinds of data that were approved for their account, whether or not it had such records.
user_notice-unnamed = Users found by a search
user_notice-subject = Subject
user_notice-text = Message
user_notice-list-hint = The desk knows the users found by a search only under pseudonyms. Add an export of your service's accounts, with one on each line or as a CSV file with a column “account”. The list is not stored.
user_notice-anyway = Tell the other users anyway
user_notice-missing = Choose a list that has every user's account. Nothing was confirmed.
user_notice-unreadable = Choose a text file, or a CSV file with a column “account”, that is saved as UTF-8. This file could not be read, and nothing was confirmed.
user_notice-check = A delivered notice cannot be taken back
user_notice-checked = I have checked that no order, extension or law forbids telling these users
user_notice-check-error = Confirm that nothing forbids telling the users
user_notice-confirm = Confirm the notice
user_notice-extend = Extend the secrecy
user_notice-extend-hint = Record it here if the authority orders secrecy for longer. Notices that have not been delivered are stopped, and have to be confirmed again afterwards.
user_notice-last-day = Last day of secrecy
user_notice-last-day-hint = The order stays secret until this day has ended in every time zone.
user_notice-last-day-error = Enter a day within the next ten years
user_notice-basis = Decision
user_notice-basis-hint = The court, date and file number of the decision that extends the secrecy.
user_notice-basis-error = Name the decision, in at most 1,024 bytes
user_notice-recorded-by = Recorded by
user_notice-cancelled-by = Cancelled by
user_notice-cancel = Cancel an extension
user_notice-cancel-hint = Do this only if a colleague recorded it in error, or the authority has lifted it. Record the correct extension first.
user_notice-extension = Extension until
user_notice-extension-error = Choose the extension to cancel

## user_notice, stage: The name and the meaning of each stage.

user_notice-stage-not-owed = No notice
user_notice-stage-not-owed-meaning = No records were released to an authority.
user_notice-stage-by-authority = Do not tell the user
user_notice-stage-by-authority-meaning = For this kind of order, that is the issuing authority's task.
user_notice-stage-secret = Still secret
user_notice-stage-secret-meaning = Nobody may tell the user. The task appears on the list when the secrecy has ended.
user_notice-stage-due = To be confirmed
user_notice-stage-due-meaning = The desk knows of no secrecy that still applies. The notice goes out only after you confirm it.
user_notice-stage-confirmed = Confirmed
user_notice-stage-confirmed-meaning = Your service can now fetch the notice and deliver it.
user_notice-stage-reported = To be settled
user_notice-stage-reported-meaning = No notice is waiting for your service any more.
user_notice-stage-settled = Settled
user_notice-stage-settled-meaning = A person has stated that the users have been told, or may be.
user_notice-stage-other = In progress
user_notice-stage-other-meaning = Nobody is told while a request of this order is still open.

## waiting: The texts for finding an order's authority, and for an order whose authority waits to be
## registered.

waiting-authority-name = Name of the authority
waiting-validator-name = Name of the validating authority
waiting-search-hint = Type some words of its name. The list below then offers the 20 closest matches.
waiting-not-registered = An authority that is not in the register yet
waiting-not-at-desk = The authority is not active in the register. Ask the rights panel to add it, and then choose it here. What you type stays saved.

# Values: $jurisdictions
waiting-not-in-effect = The authority's entry has not taken effect in the register of { $jurisdictions }. The approvers would refuse the order until then. What you type stays saved.

waiting-meanwhile = Meanwhile: preserve the records, and write to the authority
waiting-title = While the authority waits to be registered
waiting-intro = Registering an authority takes two people and a day. The order stays on your list, and its deadline runs.
waiting-preserve = Preserve the records as our own case
waiting-preserve-hint = The hold is not in the authority's name. It protects the records at once, and reviewers then decide on it. Enter it first, and the letter will mention it.
waiting-placed = The hold has been entered. It protects the records while it waits for reviewers.
waiting-no-accounts = No account has been saved on the order's page, so nothing can be preserved.
waiting-only-accounts = A phone number or an IP address needs a search, which is possible only once the authority is registered.
waiting-basis = Our own decision, while the authority of an order waits to be registered
waiting-letter = Letter to the authority
waiting-no-address = The desk cannot e-mail this letter, because it has no registered address or no mail service. Download it, and send it to an address from an official directory. Never use an address from the order or its e-mail.

## confirmation: The page on which a clerk confirms a preservation to its authority.

confirmation-title = Confirm the preservation
confirmation-waiting = A hold still waits for reviewers, and keeps the records meanwhile. You can send the confirmation once they have decided.
confirmation-intro = The letter says what the holds protect at this moment. Send it again if they are extended or corrected.
confirmation-sent = I have sent the letter in another way

# Values: $subjects
confirmation-unprotected = Some records may not be preserved for: { $subjects }. The letter says so.

## referral: Why the rights panel is asked about a request.
referral-title = Why the panel is asked

# Values: $group
referral-protected = The clerk has found that the person is specially protected: { $group }.

# Values: $day, $authority, $reference, $reasons
referral-refused = The panel refused an earlier request about this person on { $day } ({ $authority }, { $reference }). Its reason: { $reasons }.

# Values: $conduct
referral-conduct = The order describes it as “{ $conduct }”.

# Values: $who, $reason
referral-objected = A reviewer, { $who }, has objected: { $reason }.

# Values: $who
referral-taken-back = { $who } has taken that objection back.

# Values: $reason
referral-vote = A member of the panel has voted to refuse, so the panel must still decide. That member's reason: { $reason }.

# Values: $entered, $who, $states, $at
referral-ended-order = About the order that was entered on { $entered }, { $who } { $states } ({ $at }).

referral-ended = An order in the same case was withdrawn, annulled, objected to or not validated in time. Check that this one still stands.
referral-offence = The offence concerns speech or is political, or a policy sends all cases of this kind or from this state to the panel.
referral-emergency = The order claims an emergency. Check whether it is the officer's first order, and whether only a phone call confirms it.
referral-person = The person is specially protected, for example as a journalist or a lawyer, or the panel has refused an earlier request about them.
referral-lacks-order = The order and the clerk's findings cannot be read here, so there may be further reasons. Ask a reviewer to show them to you.
referral-lacks-requests = Not all earlier requests could be read, so the panel may have refused another one about this person.
referral-unknown = The reasons cannot be read at the moment. Ask a reviewer before you decide.
referral-disputes = Objections and the panel's votes
