### The sentences about an order's scope in letters, and the texts that accompany an answer.
### CONTRIBUTING.md explains the format, under "Texts and languages".

## parcel: The text that accompanies an encrypted answer.

parcel-receipt-request = Please confirm receipt by replying to our e-mail with this code:

## scope: What a letter says about an order's scope.

scope-other-targets = We answer separately for the other identifiers that it names.
scope-same-targets = Our other replies to this order may concern the same identifiers.
scope-no-inference = This refusal does not say whether we hold data about any of them, or where.
scope-reply-concerns-following-identifiers = This reply concerns the following identifiers in your order:
scope-covers-only-records-keep = It covers only the records that we keep in the following jurisdiction:
scope-only-named-port = Where your order names a source port, the result applies to that port, and others may have used the address.
scope-phone = phone numbers
scope-ip = IP addresses

# Values: $from, $to, $kinds
scope-period-checked = We checked the time from { $from } until before { $to } ({ $kinds }).

## confirmation: The letter that confirms a preservation.

confirmation-subject = Your order to preserve data

# Values: $kinds, $stored, $subjects, $until
confirmation-preserved = We are preserving any records ({ $kinds }) that we had stored by { $stored } and still hold about the following identifiers: { $subjects }. The preservation lasts until { $until }. If you need it for longer, tell us before then.

confirmation-by-search = For a phone number or an IP address, this covers the accounts that our search found for it.

# Values: $subjects
confirmation-unprotected = We could not preserve records about the following identifiers, or cannot confirm that we have preserved them all: { $subjects }. Such records can be deleted.

# Values: $subjects
confirmation-not-everywhere = We cannot confirm that the preservation extends to every place in which we store records, for the following identifiers: { $subjects }. Records in any other place can be deleted. This does not say whether there are any.

confirmation-no-disclosure = This letter discloses no records, and does not confirm that any exist. Their disclosure needs an order of its own.

# Values: $until
confirmation-until = Our preservation of the data lasts until { $until }, unless it is extended.

## plain: The letters and e-mails about an order that needs no request for them.

# Values: $time, $number
plain-acknowledgement =
    We received your message at { $time }.
    Its case number is { $number }.
    This automatic reply confirms only the receipt.
plain-your-message = Your message

# Values: $time
plain-without-number =
    We received your message at { $time }.
    It names the reference of an earlier order. We will check whether it belongs to that order or is a new one.
    This automatic reply confirms only the receipt.

# Values: $time, $number
plain-unchecked =
    We received a message from your address at { $time }, and gave it the number { $number }.
    We could not verify its sender, because a DNS look-up failed.
    Please reply to this e-mail, and tell us whether you sent it.
plain-question-subject = A question about your order
plain-question-opening = We have received an order in the name of your authority, and ask you to clarify the following.
plain-question-closing = Please send us a corrected order if your reply changes or adds to it. This letter is not a decision on the order, and does not say whether any account or record exists.
plain-your-reference = Your reference:
plain-our-case = Our case:
plain-correction-subject = Our answer may be wrong
plain-correction-fault = We have found an error in the data that we store. It may affect our earlier answer to your order, so that answer may be wrong or incomplete. Please do not rely on it.
plain-correction-next = This letter does not say whether we hold any data that your order concerns.
plain-correction-invitation = If you still need an answer, please send us the order again, and we will examine it anew.
plain-interim-subject = Registration of your authority
plain-interim-wait = We have received an order in the name of your authority. We can examine it only once your authority's entry in our register has taken effect. Two people must verify that entry, and it takes effect a day later. This letter is not a decision on the order.
plain-interim-preserved = On our own initiative, we have started our procedure for preserving any records that we hold about the accounts that the order names. This does not say whether such accounts or records exist. This letter does not confirm that the procedure has led to a preservation.
plain-interim-others = Until then, we cannot search for the phone numbers or IP addresses that the order names, and so cannot preserve their users' records.
plain-interim-next = You need not send the order again. If it did not come from you, please tell us at once.
