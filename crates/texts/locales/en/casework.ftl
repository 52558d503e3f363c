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

confirmation-no-disclosure = This letter discloses no records, and does not confirm that any exist. Their disclosure needs an order of its own.

# Values: $until
confirmation-until = Our preservation of the data lasts until { $until }, unless it is extended.
