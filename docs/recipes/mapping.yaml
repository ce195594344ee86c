# Sends each supplier's events to her own systems in the recipes' category. Apply it once, with any recipe.
mappings:
  - id: recipes
    pattern: supplier:dashboard:{supplierId}
    targets: [{category: project-management}]
