### The letters, answers and forms for authorities, and the notice to a user.
### CONTRIBUTING.md explains the format, under "Texts and languages".

## annex: The annex of an answer: what was looked up, the records of each account, and a certificate
## of authenticity.

annex-account = Account
annex-data = Data
annex-stored = Stored (UTC)

# The certificate's last statement, which introduces the list of files.
annex-files-certified = These files have the same records. Their SHA-256 hashes show whether they have been changed.

# The certificate's statement if records may have been hidden or lost. The letter has the reason.
annex-may-be-incomplete = These records may be incomplete or out of date. The notes in our letter say why, and are part of this certificate.

# The remark that explains code points in square brackets.
annex-escapes = Characters that this document cannot show are printed as Unicode code points in square brackets. The files records.csv and records.json contain the original characters.

annex-as-of-utc = As of (UTC)
annex-period-searched-utc = Period searched (UTC)
annex-records = Records
annex-none = none
annex-none-readable = none readable
annex-may-be-unreadable = Where the table says "none readable", there may be such records among those that we could not read.

# Values: $search
annex-where-table-says-none = { $search } found no such records where the table says "none".

# Values: $count (number)
annex-matched-logins = Further records, by which our search found an account: { $count }.

annex-found-by = Found by:
annex-service-gave-times-phone = Our service gave the times of a phone number. Its time on record is known only to the minute.
annex-value-after-possible-error = The value after ± is the possible error of the clock, as our service gave it.
annex-defaults = In older records, "tcp" and "login" are also the defaults that we recorded if our service stated no protocol or event.
annex-stretches = A row with "last of" gives the first and the last of that many records at one address. It does not show that the address was in use in between, and rows can overlap in time. The data files have every record.

# Values: $count (number)
annex-last-of = last of { $count }

annex-phone-number = Phone number
annex-from-utc = On record from (UTC)

# Values: $minute
annex-or-earlier = { $minute } or earlier

annex-last-confirmed-utc = Last report in this annex (UTC)
annex-until-utc = On record until (UTC)
annex-last-confirmation = last report:
annex-ip-address = IP address
annex-time-utc = Time (UTC)
annex-source-port = Source port
annex-protocol = Protocol
annex-event = Event
annex-certificate-of-authenticity = Certificate of authenticity
annex-number-of-records = Number of records:
annex-request-in-our-log = Request in our log:
annex-provider = Provider:
annex-i-certify-the-following = I certify the following:
annex-place-and-date = Place and date:
annex-file = File
annex-kind-label-ip = IP addresses
annex-kind-label-phone = Number on record
annex-kind-label-phone-phone-numbers = Phone numbers
annex-order-issued-on = Order issued on
annex-legal-basis = Legal basis:
annex-period-ordered = Period ordered:
annex-all-on-record = everything on record
annex-period-considered-utc = Period considered (UTC):
annex-account-not-known = Account not known
annex-continued = continued

## annex_iii: Annex III of Regulation (EU) 2023/1543. The English and French texts are those of the
## Official Journal (© European Union, https://eur-lex.europa.eu). The German text is a translation
## of them, and may differ from the official one.

annex_iii-title = INFORMATION ON THE IMPOSSIBILITY OF EXECUTING AN EPOC / EPOC-PR
annex_iii-annex = Annex III of Regulation (EU) 2023/1543
annex_iii-not-applicable = not applicable
annex_iii-section-a = SECTION A: Certificate concerned
annex_iii-section-b = SECTION B: Relevant authority(ies)
annex_iii-section-c = SECTION C: Addressee of the EPOC/EPOC-PR
annex_iii-section-d = SECTION D: Reasons for non-execution
annex_iii-section-e = SECTION E: Conflicting obligations arising from the law of a third country
annex_iii-section-f = SECTION F: Request for additional information/clarification
annex_iii-section-g = SECTION G: Preservation of data
annex_iii-section-h = SECTION H: Contact details of the designated establishment / legal representative of the service provider
annex_iii-certificate-concerned = The following information concerns:
annex_iii-certificate-production = a European Production Order Certificate (EPOC)
annex_iii-certificate-preservation = a European Preservation Order Certificate (EPOC-PR)
annex_iii-authorities-issuing-authority = Issuing authority
annex_iii-authorities-file-number-issuing = File number of the issuing authority
annex_iii-authorities-if-applicable-validating = If applicable, validating authority
annex_iii-authorities-if-applicable-file = If applicable, file number of the validating authority
annex_iii-authorities-date-issue-epoc = Date of issue of the EPOC/EPOC-PR
annex_iii-authorities-date-receipt-epoc = Date of receipt of the EPOC/EPOC-PR
annex_iii-authorities-if-applicable-enforcing = If applicable, enforcing authority
annex_iii-authorities-if-available-file = If available, file number of the enforcing authority
annex_iii-addressee-addressee-epoc-epoc = Addressee of the EPOC/EPOC-PR
annex_iii-addressee-file-number-addressee = File number of the addressee
annex_iii-point-a = (a) The EPOC/EPOC-PR cannot be executed or cannot be executed within the specified deadline for the following reason(s):
annex_iii-point-b = (b) Please explain further the reasons for non-execution referred to in point (a), and, where necessary, indicate and explain any other reasons not listed under point (a):

# The answer to point (b) that introduces a reason for which point (a) has no box.
annex_iii-other-reason = Other reason, not listed under point (a):

annex_iii-reasons-it-is-incomplete = it is incomplete
annex_iii-reasons-contains-manifest-errors = it contains manifest errors
annex_iii-reasons-does-not-contain = it does not contain sufficient information
annex_iii-reasons-does-not-concern = it does not concern data stored by or on behalf of the service provider at the time of receipt of the EPOC/EPOC-PR
annex_iii-reasons-other-reasons-de = other reasons of de facto impossibility due to circumstances not attributable to the addressee or the service provider at the time the EPOC/EPOC-PR was received
annex_iii-reasons-european-production-order = the European Production Order/European Preservation Order has not been issued or validated by an issuing authority as specified in Article 4 of Regulation (EU) 2023/1543
annex_iii-reasons-european-production-order-obtain-traffic = the European Production Order to obtain traffic data which are not requested for the sole purpose of identifying the user as defined in Article 3, point (10), of Regulation (EU) 2023/1543, or to obtain content data, has been issued for an offence not covered by Article 5(4) of Regulation (EU) 2023/1543
annex_iii-reasons-service-not-covered = the service is not covered by Regulation (EU) 2023/1543
annex_iii-reasons-data-requested-protected = the data requested are protected by immunities or privileges granted under the law of the enforcing State, or the data requested are covered by rules on the determination or limitation of criminal liability that relate to freedom of the press or freedom of expression in other media, which prevent execution of the European Production Order / European Preservation Order
annex_iii-reasons-compliance-european-production = compliance with the European Production Order would conflict with the applicable law of a third country. Please complete also Section E.
annex_iii-conflict-title-law-third = title of the law(s) of the third country
annex_iii-conflict-applicable-statutory-provision = applicable statutory provision(s) and text of the relevant provision(s)
annex_iii-conflict-explain-why-law = explain why the law is applicable in this case
annex_iii-conflict-explain-why-consider = explain why you consider there is a conflict in this case
annex_iii-conflict-explain-link-between = explain the link between the service provider and the third country in question
annex_iii-conflict-possible-consequences-addressee = possible consequences for the addressee of complying with the European Production Order, including the penalties that may be incurred
annex_iii-conflict-any-relevant-additional = any relevant additional information
annex_iii-interests-nature-conflicting-obligation = nature of the conflicting obligation, including the interest protected by the law of the third country:
annex_iii-interests-fundamental-rights-individuals = fundamental rights of individuals
annex_iii-interests-fundamental-interests-third = fundamental interests of the third country related to national security and defence
annex_iii-interests-other-interests = other interests

# The field of Section F.
annex_iii-further = Further information is required from the issuing authority for the EPOC/EPOC-PR to be executed:

annex_iii-preservation-the-requested-data = The requested data:
annex_iii-preservation-being-preserved-until = are being preserved until the data are produced or until the issuing authority, or where applicable, the enforcing authority, informs that it is no longer necessary to preserve and produce data or until the necessary information is provided by the issuing authority that makes it possible to narrow down the data to be preserved/produced
annex_iii-preservation-not-being-preserved = are not being preserved (this should only be the case exceptionally, e.g. if the service provider does not have the data upon receipt of the request or cannot identify the requested data sufficiently)

# The prompt above boxes that the signatory must choose between.
annex_iii-tick-one = (tick one box)

annex_iii-contact-name-designated-establishment = Name of the designated establishment / legal representative of the service provider
annex_iii-contact-name-contact-person = Name of the contact person
annex_iii-contact-post-held = Post held
annex_iii-contact-address = Address
annex_iii-contact-tel-no = Tel. No
annex_iii-contact-fax-no = Fax No
annex_iii-contact-email = Email
annex_iii-contact-name-authorised-person = Name of the authorised person
annex_iii-contact-date = Date
annex_iii-signature = Signature or seal

## attribution: Explains what links an account to an IP address in an order.

attribution-same = same port
attribution-different = different port
attribution-port-not-compared = port not compared
attribution-same-same-second = same second
attribution-same-minute = same minute
attribution-within-error = within the clock's error
attribution-different-different-time = different time
attribution-not-ordered = time not compared
attribution-warning-same = This account used the port in your order, but our records do not show that it did so at the time in your order.
attribution-warning-different = The port of each of these uses differs from the one in your order. This account may belong to another person who used the same address.
attribution-port-not-shown = This answer does not establish that this account used a port that your order names. The account may belong to another person who used the same address.
attribution-port-not-stored = Where the source port is given as unknown, our service did not store one for that use.
attribution-may-be-forged = One or more of this account's uses of this address may be forged. They may have been stored while an unauthorised person was able to add records.
attribution-nobody-named = Others used this address, but none of the uses that we compared has a port that your order names. We therefore attribute this address to nobody.
attribution-others-not-named = The uses of this address by others that we compared have other ports. We do not attribute this address to them.
attribution-others-not-compared = This answer does not compare the ports of the remaining accounts that were found. One of them may have used a port that your order names.
attribution-accounts-with-other-ports = Accounts with other ports:
attribution-ip-address = IP address

# Values: $count (number)
attribution-none-fits = Accounts that used this address: { $count }. Our records do not show that any of them used it at the time and with the port that your order means, so we name nobody.

attribution-port = port
attribution-the-whole-minute = the whole minute
attribution-search-looked-address-period = Several people can use one address at once, and there may be more than our search found.
attribution-login-with-another-port = Use with another port:
attribution-further-logins-with-other-ports = Further such uses:
attribution-account = Account:
attribution-unknown = unknown
attribution-accounts-found = Accounts found:
attribution-these-answer = Of these, in this answer:
attribution-your-order-names = Your order names:
attribution-these-other-ports = Of these, with other ports:
attribution-do-not-know-port = We do not know the port or the second of the use that matched, because that record is encrypted and was not opened for this answer. An order for this account's IP addresses at that time would include it.
attribution-time-utc = Time (UTC)
attribution-source-port = Source port
attribution-event = Event
attribution-compared-with-your-order = Compared with your order
attribution-enclosed-records-further-logins = The enclosed records have further uses of this address.

## authenticity: The statements of the certificate of authenticity, and the text that a state adds
## to them.

authenticity-certified-1 = I am authorised to make this statement for the provider, and I know how it keeps its records.
authenticity-certified-2 = The provider keeps such records in the ordinary course of its business.
authenticity-certified-3 = The records in this answer are true copies of the records that the provider has stored.

# The sentence before `CertificateText::prompt_records`, with `{}` for a statement's number.
# Values: $statement (number)
authenticity-only-prompt = For the records that statement { $statement } counts, and for no others, I also certify from my own knowledge of the provider's business:

authenticity-us-statement-1 = I am the custodian of these records, or another person who is qualified to certify them.
authenticity-us-statement-2 = I make this certificate for the purposes of Federal Rules of Evidence 803(6), 902(11) and 902(12) and of 18 U.S.C. § 3505, as far as they apply.
authenticity-us-prompt-records-1 = (a) They were made at or near the time of the uses or changes that they record, by, or from information transmitted by, a person with knowledge of those matters.
authenticity-us-prompt-records-2 = (b) They were kept in the course of a regularly conducted business activity of the provider.
authenticity-us-prompt-records-3 = (c) Making such records was a regular practice of that activity.
authenticity-us-prompt-records-4 = (d) Their copies in this answer are duplicates of the stored originals.
authenticity-us-declaration-1 = To be completed only by a person who signs outside the United States, and only if it is true: I sign in ____________________ (country), and a false statement in this certificate would subject me to criminal penalty under the laws of that country.
authenticity-us-declaration-2 = I declare under penalty of perjury under the laws of the United States of America that the foregoing is true and correct. Executed on the date below.

## caveats: The general sentences that say what an answer leaves open.

caveats-deletion = Finding nothing does not prove that an account did not exist or was not used. An account's deletion or an erasure can remove records before their retention ends.
caveats-deleted-numbers = We cannot examine deleted records, so an account may have had a number that we no longer find.
caveats-closed-account = A closed or banned account may have no current number, but an order with a period gets its earlier numbers if we still keep them.
caveats-newest-only = If several jurisdictions accept an order, only the newest address among them counts as the last, and the others may have older ones.
caveats-no-inference = We state this in every such answer, so it does not show whether any of it has happened.
caveats-kinds = We answer here only for phone numbers and IP addresses.
caveats-not-included = Deleted and retracted records are not included.

## date: Dates.

# Values: $day (number), $month, $year (number)
date-written = { $day } { $month } { $year }

date-month-january = January
date-month-february = February
date-month-march = March
date-month-april = April
date-month-may = May
date-month-june = June
date-month-july = July
date-month-august = August
date-month-september = September
date-month-october = October
date-month-november = November
date-month-december = December

## denial: The subject of a sentence which says that nothing was found. It is the `$search` of other texts.

# Values: $minute
denial-search-of = Our search of { $minute } UTC

denial-search = Our search

## doubt: States a reported end of a phone number that the provider does not rely on, and why.

# Values: $minute
doubt-mark-unconfirmed = end reported for { $minute } (unconfirmed)

# Values: $minute
doubt-mark-unmatched = possible end reported for { $minute } (may concern another number)

# Values: $minute
doubt-mark-other = end reported for { $minute } (may be forged)

# Values: $minute
doubt-ended-latest = ; on record until { $minute } at the latest

# Values: $minute
doubt-reservation-unconfirmed = Our service reported that this account gave up a phone number or moved at { $minute } UTC. That report is waiting for confirmation, because unusually many such reports arrived. The account may not have had the number since then.

# Values: $minute
doubt-reservation-unmatched = Our service reported that this account gave up or had a phone number at { $minute } UTC. We cannot establish which number that report concerns. The account may not have had the number since then.

# Values: $minute
doubt-reservation-other = We received a report that this account gave up or replaced a phone number, or moved, at { $minute } UTC. It may be forged, because an unauthorised person may have been able to send such reports when it arrived. The account may or may not have had the number since then.

## elsewhere: A later confirmation of a phone number in another jurisdiction.

# Values: $minute
elsewhere-confirmed-again = a number was reported again for { $minute }

# Values: $minute
elsewhere-may-be-forged = { $minute } (may be forged)

# Values: $confirmation, $minute
elsewhere-ended-at-the-latest = { $confirmation }; on record until { $minute } at the latest

# Values: $minute
elsewhere-may-have-lost-number = Our service reported a number of this account again for { $minute }. The account may not have had the number in your order after that.

elsewhere-stored-late = A later report of a number is dated before the period, but was stored on or after the order's date. We therefore did not rule the account out.

elsewhere-not-asked = We could not ask every other jurisdiction whether a number was reported again for the account.

elsewhere-period-not-checked = We could not check all reports about this account. It may have got this number, or given it up, earlier than stated.

# The reservation about an account that a number led to, and whose id no opened record shows.
elsewhere-holder-not-checked = That our search led to an account does not prove that it had this number during the period, because we could not check whether a number had been reported for it in another jurisdiction.

# Values: $number, $minute
elsewhere-former-holder = An account was on record with { $number }, but our service reported a number of that account again for { $minute }, before the period of your order. We therefore cannot say that it had this number during the period, and do not name it.

## failed_rule: Explanations and remedies that several rules share.

# The remedy for a refusal that no correction of the order would avoid.
failed_rule-nothing = {""}

# The remedy for an authority that the register does not confirm.
failed_rule-contact-us = Please contact us, so that we can verify your authority's details.

# The reason for an offence that the policy excludes.
failed_rule-excluded = Under our disclosure policy, we do not disclose data for the offence that the order names, whatever sentence it carries.

## failed_rule, new: The explanation and the remedy for each rule.

failed_rule-r01 = Your authority is not currently registered with us for orders of this type.
failed_rule-r01-accept-orders-only = We accept orders only from a registered authority whose identity we can verify.
failed_rule-r02 = It does not bear a valid electronic signature of an officer who is registered with us.
failed_rule-r04-type-order-cannot = This type of order cannot be used to obtain the requested category of data.
failed_rule-r04-please-use-type = Please use the type of order that the law provides for these data.
failed_rule-r05-according-records-authority = According to our records, your authority may not order this category of data in the capacity that the order states.
failed_rule-r05-please-order-issued = Please have the order issued by a competent authority, or tell us if our records are wrong.
failed_rule-r06 = We have no record that such an authority has validated your order.
failed_rule-r06-could-not-confirm = We could not confirm that the validating authority named in the order has validated it.
failed_rule-r06-please-send-order = Please send the order again with that authority's electronic signature.
failed_rule-r07-could-not-verify = We could not verify the order's signature: either its files are not the ones that were signed, or the signer's certificate was not valid at the time of signing.
failed_rule-r07-please-sign-order = Please sign the order with a valid certificate, and send it again with all its files.
failed_rule-r07 = We may carry out an order only within its period of validity. If an order names no end, our own practice is to accept it for 366 days.
failed_rule-r10 = The offence does not reach the seriousness that the law requires for this category of data.
failed_rule-r11 = We disclose data only if the conduct is also an offence both where the data are kept and where we are established. The conduct that the order describes does not meet this condition.
failed_rule-r13-disclose-data-only = We disclose data only if the conduct also breaches our terms of service. The order does not show such a breach.
failed_rule-r13-if-service-used = If our service was used for the conduct, please describe how.
failed_rule-r13 = The order concerns a victim or a witness. We disclose these data only about a person who is suspected, accused or convicted of the offence.
failed_rule-r15-period-covers-too = The period that it covers is too long.
failed_rule-r15-please-limit-shorter = Please limit it to a shorter period.
failed_rule-r16 = It concerns too many persons or records.
failed_rule-r17-order-asks-kind = The order asks for a kind of data, or for a search by phone number or IP address, that we cannot provide for this type of order and its stated purpose.
failed_rule-r17-please-identify-each = Please identify each person by their account, and ask only for data that this type of order covers.
failed_rule-r21-could-not-confirm = We could not confirm this order as an emergency order of your authority.
failed_rule-r21-if-life-danger = If a life is in danger, please call us at once. Otherwise, please send an ordinary order.
failed_rule-r22 = We have no record that your emergency order was validated within the time allowed.

## grounds: States the grounds for a refusal: what exactly is wrong with the order, and on which
## provisions the refusal rests.

# The sentence that invites an authority to object. A refusal has it when no correction of the order
# would help.
grounds-object = If you disagree with this assessment, please send us your reasons in writing, quoting our reference.

# The remedies for the two codes with which a person asks for more information.
grounds-missing-facts = Please describe the alleged conduct, how each person is connected with it, and why you need these data.
grounds-missing-formalities = Please state the legal basis, the offence and its maximum sentence, and send the order again with its date and signature.

# The remedy for an offence that is serious enough only for subscriber data.
grounds-subscriber-data = An order limited to subscriber data may be possible.

# The reason for a request that lapsed while its order may still have been valid.
grounds-unfinished = We could not obtain all the information and confirmations that we need in the time allowed.

grounds-regulation = Regulation (EU)
grounds-article = Article
grounds-order-of-date = of

# Values: $dated
grounds-cannot-carry-out-part = We are unable to carry out part of your order{ $dated }.

# Values: $dated
grounds-cannot-carry-out = We are unable to carry out your order{ $dated }.

# Values: $offence
grounds-quoted-offence = The order describes the offence as "{ $offence }".

grounds-legal-basis = Legal basis:
grounds-regulation-eu-2016-679 = {" "}(Regulation (EU) 2016/679, Article 6(1))

# Values: $provision
grounds-duty-of-secrecy = We may disclose personal data only as far as the law requires or permits it{ $provision }.

grounds-examined-order-under-provisions = We have examined your order under the provisions that it cites:
grounds-in-conjunction-with = {" "}in conjunction with{" "}

# Values: $paragraph (number)
grounds-cited-paragraph = ({ $paragraph })

## heading: The heading of every letter and form: the sender, the authority and the references of
## the order.

# The salutation of a letter, in each language.
heading-greeting = Dear Sir or Madam,

# The closing phrase of a letter, in each language.
heading-closing = Yours faithfully,

heading-your-reference = Your reference:
heading-our-reference = Our reference:
heading-order-received-on = Order received on
heading-name-and-position = Name and position

## impossibility: The punctuation of the form in Annex III.

impossibility-colon = :

## letter: The letters about one request.

# The sentence that precedes the jurisdiction whose records an answer covers.
letter-covered = This answer covers the records that we keep in the following jurisdiction:

# The warning about IPv4 addresses without a port.
letter-shared-address = For some IPv4 addresses the source port is not known. Other people may have used the same address at the same time.

# The reservation in every answer whose records were selected between a theft and its declaration.
letter-may-lack-records = At the time of our search, an unauthorised person may have removed or hidden records. This answer may therefore be incomplete. Where it says that we hold or found no data, that does not prove that there are none.
letter-retracted = We have retracted some stored records of the requested kinds, because we found them to be wrong. This answer leaves such records out. That does not mean that any of them concerned your order.
letter-undone-late = We had retracted some stored records of the requested kinds, and have since reversed that. Some may have been deleted in the meantime. This answer may therefore be incomplete, and a phone number may have ended earlier than it shows. That does not mean that any of them concerned your order.
letter-retractions-unchecked = One of our systems did not answer when this letter was written, so we could not check whether it has lost, retracted or restored records. This answer may therefore be incomplete. That does not mean that this system holds records that concern your order.

letter-reason = Reason:

# Values: $records (number)
letter-records-enclosed = Number of records in the enclosed answer: { $records }. All times are in UTC.

letter-only-part = This concerns only part of your order.
letter-rest-separately = We answer the rest separately.

## letter, subject: The letter's subject line, which also serves as the subject of a message.

letter-subject-refusal = Your order is not carried out
letter-subject-refusal-of-part = Part of your order is not carried out
letter-subject-questions = Questions about your order
letter-subject-answer-to-your-order = Answer to your order: no data
letter-subject-no-data-for-part = Answer to part of your order: no data
letter-subject-possibly-lost = Answer to your order: nothing found, but data may have been lost
letter-subject-not-searched = Answer to your order: the search was incomplete
letter-subject-answer = Answer to your order

## letter, body: The paragraphs of the letter's body.

letter-refusal = We have not disclosed any data in response to this order.
letter-questions-before-can-carry = Before we can carry out your order, we need the following information:
letter-questions-until-answer-will = Until you answer, we will preserve the data as far as we can identify them.

# Values: $search
letter-no-data = We have carried out your order. { $search } found no data of the requested kind for the persons and the period that your order names.

# Values: $search
letter-no-data-for-part = { $search } found no data of the requested kind for part of your order.

# Values: $search
letter-nobody-found = We have carried out your order. { $search } found no account for the phone numbers or IP addresses that your order names, for the period concerned. Where it names a source port, this applies to that port, and others may have used the address.

# Values: $search
letter-possibly-lost = { $search } found no match among the records that we still had. We cannot confirm that we never had such records.

letter-answer = The file manifest.json lists all files with their SHA-256 hashes.

## limits: The limit that a rule found exceeded.

# Values: $years
limits-sentence-at-least = It must be punishable by a maximum sentence of at least { $years }.

# Values: $length
limits-longest-period = Under our own policy, the limit is { $length }.

# Values: $size
limits-largest-size = Under our own policy, the limit for this order is { $size }.

limits-and = {" "}and{" "}
limits-year = year
limits-years = years
limits-day = day
limits-days = days
limits-hour = hour
limits-hours = hours
limits-minute = minute
limits-minutes = minutes
limits-person = person
limits-persons = persons
limits-record = record
limits-records = records

## links: States what weakens the link between an order's phone number or IP address and an account:
## other accounts that fit, and a linking record that is later than the order or may be forged.

# Values: $target, $count (number)
links-chosen = Accounts that fit { $target } equally well: { $count }. Our records do not show which of them your order means.

# Values: $target, $count (number)
links-contested = Accounts that may fit { $target }: { $count }. Others used the address too, and our records do not single this one out.

# Values: $target, $count (number)
links-successive = Accounts that had { $target } one after another, and may have had it in the period: { $count }. An account's records can be from a time when it did not have this number.

# Values: $target, $count (number)
links-rivals = Further accounts that fit { $target } only by records that were stored on or after the order's date, or that may be forged: { $count }.

# Values: $target
links-uncounted-rivals = Further records fit { $target }, but were stored on or after the order's date or may be forged. They may belong to another account.

# Values: $target
links-shared = Records in more than one jurisdiction have { $target }. They do not show which account your order means.

# Values: $target
links-missing-search = Our search in another jurisdiction was not carried out or not completed. An account there may fit { $target } better.

# Values: $target
links-unnamed-late = A record that links { $target } to an account was stored on or after the order's date.

# Values: $target
links-unnamed-suspect = A record that links { $target } to an account may be forged. It may have been stored while an unauthorised person was able to add records.

# Values: $target
links-unnamed-end = An account to which { $target } led is reported to have given up or had a phone number before the end of the period. That report is waiting for confirmation, may be forged, or may concern another number. The account may no longer have had the number.

# Values: $target, $account, $stored, $issued
links-after-order = A record that links { $target } to account { $account } was stored at { $stored } UTC, { $issued }.

# Values: $target, $account, $stored, $issued
links-ignored-end = A report that account { $account } gave up or replaced { $target }, or moved, before the period was stored at { $stored } UTC, { $issued }. We therefore did not rule the account out.

# Values: $time
links-since-time = after the order was issued ({ $time } UTC)

# Values: $date
links-since-date = on or after the order's date ({ $date })

# Values: $target
links-unnamed-ignored-end = A report that an account gave up or replaced { $target }, or moved, before the period was stored on or after the order's date. We therefore did not rule the account out.

# Values: $target, $account
links-suspect = A record that links { $target } to account { $account } may be forged. It may have been stored while an unauthorised person was able to add records.

## loss: Tells an authority that a restore or a recovery may have lost data that concern its order.

# The reservation of every result, with `{}` for the times.
# Values: $times
loss-lost = After a failure of our systems, we may have lost data that they stored { $times } (UTC). Those data can also concern earlier dates. This answer may therefore be incomplete. Where it says that we hold or found no data, that does not prove that there were none.

loss-deletions = A deletion may have been lost too, so this answer may contain records that had been deleted.
loss-numbers = A new phone number, or the end of one, may be among the lost data. The start and the end of a number are therefore uncertain, and the account may no longer have had a number that is shown.
loss-searches = Our search for a phone number or an IP address may have missed an account, or led to the wrong one.
loss-between = between
loss-and = and

## order: The letter that answers a whole order.

order-port = port
order-title = Answer to your order
order-partial-title = Partial answer to your order
order-opening = We answer your order as follows, for each account, phone number and IP address that it names:
order-column-target = Target
order-column-result = Result
order-column-details = Details
order-partial = This is a partial answer. We will write again about the targets that are still open. That a target is open does not say whether we hold data about it, or where.
order-some-places = This answer covers only some of the jurisdictions in which we keep records. It does not say whether we hold data in any other.
order-coverage = Each line that names a jurisdiction covers only the records that we keep there. It says nothing about other jurisdictions.
order-only-last-address = We give only the last address. Earlier uses may be on record, and need an order that names a period.
order-part-of-period = This answer covers only a part of the period considered. The annex states which part we searched.
order-period-end = Each period runs until just before its end. This answer covers no time after the period considered.

# Values: $start
order-unsearched-before = Your order asks for everything on record. Our policy limits the period that one order can cover, so we did not search the time before { $start } UTC. This answer does not say whether earlier records exist. A further order can name an earlier period.

# The explanation in every letter that has a result about a phone number.
order-on-record = A reported time does not show that anybody checked the number then. A number stays on record until our service reports its end, another number, the account's deletion or a move to another jurisdiction. The account may have had it earlier, lost it sooner, or kept it after a move.

order-spelling = We have looked up each account as it is spelt in the table. Our answer does not cover accounts with a similar name.
order-refusal = Reasons for the refusal
order-no-inference = We state a refusal for every target that it could concern. It does not say whether we hold data about that target, or where.
order-package-opening = We answer your order as follows:
order-left-out = Your order also names the following, which this answer does not cover:

# Values: $number
order-note = Note { $number }:

# Values: $numbers
order-note-applies = Note { $numbers } also applies.

# Values: $numbers
order-notes-apply = Notes { $numbers } also apply.

order-partial-search = Our search may not have examined all the records concerned, so we may have missed an account.

# Values: $account
order-results-for = Results for { $account }:

# Values: $account
order-results-above = The results for { $account } are given above.

order-number = Phone number:

# Values: $first
order-confirmed = Reported for { $first }

# Values: $first, $last
order-confirmed-again = Reported for { $first }; last reported in this annex for { $last }

# Values: $place, $end
order-until = on record in { $place } until { $end }

# Values: $place, $end
order-at-least-until = on record in { $place } at least until { $end }

# Values: $end
order-end = end { $end }

# Values: $search, $place, $annex (number)
order-no-number = { $search } found no phone number in { $place } for the period of annex { $annex }.

# Values: $search, $place
order-no-current-number = { $search } found no current phone number in { $place }.

order-address = IP address:

# Values: $login
order-latest-use = Last used in this annex: { $login }.

# Values: $login
order-matching-use = Matching use: { $login }.

# Values: $login
order-closest-use = Closest use: { $login }.

# Values: $count (number)
order-further-addresses = Further IP addresses in the annex: { $count }.

# Values: $search, $place, $annex (number)
order-no-address = { $search } found no IP address in { $place } for the period of annex { $annex }.

# Values: $annex (number), $place
order-annex = Annex { $annex }: records kept in { $place }

order-annexes = Each annex ends with a certificate of authenticity. The data files that it lists have the same records, and are not part of this document. All times are in UTC.

# Values: $accounts, $place, $count (number), $annex (number)
order-disclosed = Account: { $accounts }. Records kept in { $place }: { $count }. See annex { $annex }.

order-doubtful = Our records do not prove that this is the user whom your order means.
order-leads-to-account = Our search led to an account, and we looked up the records that you ask for.

# Values: $count (number)
order-leads-to-accounts = Accounts that match: { $count }. We looked up the records of all of them. The following applies to those that we do not name.

order-not-enclosed = The result of our look-up is not enclosed with this letter. If you have not received it in another answer, please ask us for it.

# Values: $annex (number)
order-unassigned = Annex { $annex } has records that we could not link to a target of your order. We cannot say whether they concern this one.

# Values: $annex (number)
order-unreadable = None of the records that we could read for annex { $annex } gives a result for this target.

# Values: $count (number)
order-unreadable-records = { $count ->
    [one] Our search found one record that could not be read, because decryption failed.
   *[other] Our search found { $count } records that could not be read, because decryption failed.
}

order-unreadable-effect = This answer is therefore incomplete, and any result of that search may be affected. Where it says that we found no data, that does not prove that there are none.

order-open = We have not finished our work on this target.
order-refused = We do not carry out the order for this target. See the reasons below.
order-rest-refused = Beyond that, we do not carry out the order for this target. See the reasons below.

# Values: $search, $place, $annex (number)
order-none-in-annex = { $search } found no such records in { $place } for the period searched. See annex { $annex }.

# Values: $search, $place, $kinds, $period
order-no-data = { $search } found no such records in { $place } ({ $kinds }; { $period } UTC).

# Values: $search, $place
order-nobody = { $search } found no account for it in { $place } for the period concerned.

# Values: $count (number)
order-other-ports = Accounts that used this address: { $count }. None of their uses has a port that your order names, so we name nobody.

# Values: $count (number)
order-ambiguous = Accounts that match: { $count }. Your order does not single one out, so we name nobody.

# Values: $count (number)
order-successive-holders = Accounts that match: { $count }. They had this number one after another. Our rules do not let one number stand for so many people, so we name nobody. Please tell us which time your order concerns.

# Values: $count (number)
order-match-count = Accounts that match: { $count }.

order-other-matches = We have not named every account that matches, and your order may concern another one.
order-shared = Records in more than one jurisdiction have this number or address, and your order does not single out one account.
order-none-fits-anywhere = Records in more than one jurisdiction have this address. They do not show that any account used it at the time and with the port that your order means, so we name nobody.

# Values: $target
order-counted-apart = We count the accounts for { $target } in each jurisdiction separately.
order-ask-for-time = Please tell us which time your order concerns.
order-ask-for-port = Please give the time to the second and the source port.

# Values: $period
order-period-searched = We searched for this address in the period { $period } UTC.

# Values: $place
order-incomplete = We could search only some or none of the records in { $place }, and they lead to nobody. We cannot say that we hold no such data.

order-rest-not-searched = We have looked up only some of the kinds of record or some of the period that your order names, and not the rest.
order-not-searched = We have not looked up the records of this target. This does not say whether we hold any.
order-stopped-carrying-out-part = We have stopped carrying out part of your order. If you have already received records for that part, do not use them.

## order, label: The outcome in a few words.

order-label-disclosed = Disclosed
order-label-not-enclosed = Not enclosed
order-label-open = Still open
order-label-refused = Refused
order-label-not-held = Not held
order-label-no-records = No records
order-label-not-attributed = Not attributed
order-label-unreadable = Not readable
order-label-not-searched = Not searched

## order_letter: The kinds of data that the letter names.

order_letter-phone = phone numbers
order_letter-ip = IP addresses

## order_summary: The summary of an account's records on the first page.

order_summary-semicolon = ;
order_summary-port = port

## questions, question: The question that each rule puts to the authority.

questions-r04 = Which legal instrument is the order? Please use the name that the law gives it.
questions-r07 = Please send the signed order itself, with its date of issue and the period in which it is valid.
questions-r08 = On which legal provisions is the order based?
questions-r09 = What is your file number, which offence are you investigating, and what conduct is alleged?
questions-r10 = Which maximum sentence does the offence carry?
questions-r13 = What is the person's role in the case: suspect, accused, convicted person, victim or witness?
questions-r14 = Exactly which accounts does the order concern?
questions-r15 = For which period do you need the data? For an IP address we need the exact time with its time zone, and the source port.

## reasons, reason: The reason and the remedy for each refusal code.

reasons-authenticity = We could not confirm that the order comes from your authority.
reasons-authenticity-remedy = If it does, please send it again through your registered channel, signed by an officer who is registered with us.
reasons-invalid-issuing-authority = The law requires another authority to issue or validate an order for these data.
reasons-invalid-issuing-authority-remedy = Please have your order validated by an authority that is competent for this category of data.
reasons-incomplete = The order lacks information that it must contain.
reasons-incomplete-remedy = Please complete it and send it again.
reasons-manifest-errors = The order contains a manifest error.
reasons-manifest-errors-remedy = Please correct it and send it again.
reasons-insufficient-information = The information in the order is not sufficient for us to carry it out.
reasons-insufficient-information-remedy = Please identify each person as precisely as you can, if possible by their account. For an IP address we need the exact time with its time zone, and the source port.
reasons-service-not-covered = The order concerns a service or data to which its legal basis does not apply.
reasons-service-not-covered-remedy = {""}
reasons-offence-not-covered = The offence that the order names does not justify the disclosure of these data.
reasons-offence-not-covered-remedy = {""}
reasons-overbroad = The order asks for more data than is necessary and proportionate for its purpose.
reasons-overbroad-remedy = Please limit it to the persons, the period and the kinds of data that the case requires.
reasons-not-reachable-use-mla = For these data, we cannot answer an order from your State directly.
reasons-not-reachable-use-mla-remedy = Please send a request for mutual legal assistance.
reasons-conflict-of-law = Carrying out the order would breach the law of another State.
reasons-conflict-of-law-remedy = {""}
reasons-immunity-or-privilege = The data appear to be protected by an immunity or a privilege.
reasons-immunity-or-privilege-remedy = {""}
reasons-press-or-expression = The order appears to affect the freedom of the press or of expression.
reasons-press-or-expression-remedy = {""}
reasons-political-offence = The order concerns a political offence.
reasons-political-offence-remedy = {""}
reasons-fundamental-rights = Carrying out the order would endanger a person's fundamental rights.
reasons-fundamental-rights-remedy = {""}
reasons-ne-bis-in-idem = The person has already been finally convicted or acquitted for the same acts.
reasons-ne-bis-in-idem-remedy = {""}
reasons-not-suspect = The order does not state that the person is a suspect, which is required for these data.
reasons-not-suspect-remedy = If this is the case, please state it in the order.
reasons-data-not-held = We do not hold the requested data.
reasons-data-not-held-remedy = {""}

# Values: $search
reasons-not-found = { $search } did not find the requested data.

reasons-expired = The order is no longer valid.
reasons-expired-remedy = If you still need the data, please send a new order.
reasons-de-facto-impossibility = We cannot carry out the order, for reasons beyond our control.
reasons-de-facto-impossibility-remedy = {""}
reasons-enforcing-authority = The enforcing authority has raised a ground for refusal.
reasons-enforcing-authority-remedy = Please contact that authority.
reasons-duplicate = We have already received an order in the same case for these data.
reasons-duplicate-remedy = If you have no answer to that order, or this one replaces it, please tell us. We no longer carry out an order that was withdrawn, annulled or not validated in time. If you still need the data, please issue a new one.

## record: The details of one record.

record-unknown = unknown
record-event-login = login
record-event-session = session
record-event-message = message
record-at-least = at least
record-no-end-reported-jurisdiction = no end was reported in this jurisdiction
record-uncertain = {" "}(uncertain)

## reservations: The reservations that can apply to one record.

reservations-may-be-forged = This result may be forged. The records that the annex marks may have been stored while an unauthorised person was able to add records.
reservations-simultaneous-numbers = Our records give this account more than one phone number for the same time. At least one of them may be wrong or out of date, and we cannot say which.

## retention: Tells an authority that its order reaches back further than records are kept.

# Values: $place, $days, $day, $time
retention-addresses = In { $place } we keep IP addresses for { $days }. At the time of our search, that meant from { $day }, { $time } UTC.

# Values: $place, $days, $day, $time
retention-ended-numbers = In { $place } we keep a phone number for { $days } after its end. At the time of our search, that meant ends from { $day }, { $time } UTC.

# Values: $place, $days, $day, $time
retention-confirmed-numbers = In { $place } we keep a phone number for { $days } after its reported time. At the time of our search, that meant times from { $day }, { $time } UTC.

# Values: $place
retention-unstated-addresses = In { $place } we keep IP addresses only for a limited time after we have stored them. They are then deleted.

# Values: $place
retention-unstated-numbers = In { $place } we keep a phone number only for a limited time after we have stored it. It is then deleted, even if the account still has it.

retention-older = Older ones are deleted unless they have been preserved.
retention-day = day
retention-days = days

## spelling: A target with a character that copying may have brought in. $character is one of the
## first five texts.

# Values: $code
spelling-look-alike = the look-alike character { $code }

# Values: $code
spelling-invisible = the invisible character { $code }

# Values: $code
spelling-ligature = the ligature { $code }

# Values: $code
spelling-unreadable = the unreadable character { $code }

# Values: $signs
spelling-defanged = the placeholder { $signs }

# Values: $target, $character
spelling-not-searched = { $target } contains { $character }, which may come from copying. We have not looked up any other spelling, so our answer does not say whether we hold records of the person you mean. Please check the spelling.

# Values: $target, $character
spelling-not-preserved = { $target } contains { $character }, which may come from copying. Records under any other spelling are not preserved. Please check the spelling.

## storage: States when the records of an answer were stored.

storage-unknown = unknown
storage-storage-late = stored later
storage-storage-suspect = may be forged
storage-start-last-confirmation-end = The start, the last reported time and the end of a phone number can come from other reports of the provider's service. I do not certify when those were made.

## storage, statement: The certificate's statements about when records were stored.

# Values: $count (number)
storage-statement-prompt = Records that the provider's systems stored at or near the time of the use or change, that is, within two hours: { $count }.

# Values: $count (number)
storage-statement-late = Records that were stored later, for example by an import from another system: { $count }. The tables mark them "stored later". Their times are those that the provider's service gave when it delivered them, and I do not certify that they were recorded at those times.

# Values: $count (number)
storage-statement-suspect = Records that may have been stored while an unauthorised person was able to add records: { $count }. The tables mark them "may be forged". I do not certify that they come from the provider's service.

# Values: $count (number)
storage-statement-unknown = Records for which this answer does not show how soon they were stored: { $count }. I do not certify that they were recorded at the times that they state.

## unsearched: Tells an authority which stored records a search could not look at.

unsearched-phone = phone numbers reported for times between
unsearched-ip = IP addresses seen between
unsearched-and = and
unsearched-no-tokens = they were stored in a form that can be looked up only by account
unsearched-keys-due = they are about to be deleted
unsearched-they-stored-outside-time = they were stored outside the time that the search covered
unsearched-remedy = If you can name the account, please send us an order for it.
unsearched-could-not-search-some = We could not search some or all of the following records, so we may have missed an account:
unsearched-found-nobody-records-could = We found nobody in the records that we could search. We cannot say that we hold no such data, because we could not search some or all of the following records:

## user_notice: The text that tells a user of an order for their records, with its reason and the
## means of redress (Regulation (EU) 2022/2065, Article 10(5)).

user_notice-subject = An authority has asked for data about your account
user_notice-and = {" "}and{" "}

# Values: $authority, $forum, $reference, $basis, $kinds
user_notice-body =
    We have received an order to provide data about your account. It comes from this authority: { $authority } ({ $forum }). Its reference is “{ $reference }”, and it cites this legal basis: { $basis }.

    We examined the order, and approved the release of the following data, as far as we held any that the order covers: { $kinds }.

    You may be able to challenge the order in the courts of the state that issued it. Time limits can apply, so seek legal advice soon. You can ask the authority for its reasons, and quote the reference. You can also complain to your data protection authority.

user_notice-kind-phone = phone numbers
user_notice-kind-ip = IP addresses

## users: The successive users of one account id.

# Values: $user, $until
users-until = { $user } of this account id, until its deletion at { $until }:

# Values: $user, $after
users-after = { $user } of this account id, after its deletion at { $after }:

# Values: $user, $after, $until
users-between = { $user } of this account id, between its deletions at { $after } and { $until }:

# The reservation about an account id that was deleted.
users-different-people = The id of a deleted account can be used again. Before and after a deletion, it may have belonged to different people.

users-user = User

## last_address: What was searched for an order for the last IP address.

# Values: $place, $address
last_address-heading = IP address, last on record in { $place }: { $address }

# Values: $login
last_address-last-used = Last used: { $login }.

# Values: $search, $place, $cutoff
last_address-searched = { $search } looked for the address last on record in { $place }, up to and including the minute { $cutoff } UTC. Neither of these two times is a time of use.

# Values: $search, $place
last_address-none = { $search } found no last address of this account in { $place }.

# Values: $places
last_address-unasked = We could not ask our own systems in { $places } for this account's last address. A later use may be on record there.

# Values: $places
last_address-only-where-found = A later use of this account may be on record in { $places }. We looked for its last address only where our search found it.
last_address-kind = Last IP address

# Values: $cutoff
last_address-up-to = up to { $cutoff }
