return {
    backup = {
        displayName = "Keep the present state under a name",
        iconClass = "fa fa-fw fa-bookmark",
        params = { { name = "name" } },
    },
}
